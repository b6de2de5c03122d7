package io.natrium.kernel.route;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchMemory;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With assertions on, an array that was taken back too early shows as other bytes. */
class BatchMemoryTest {

  private final MemoryBudget budget = MemoryBudget.of(1 << 28);
  private final LoopContext context =
      new LoopContext(new Traffic(), budget.spares(), LoopContext.Owner.PUBLISHER);
  private final SubscriptionIndex index = new SubscriptionIndex(new MatchMemory(budget));
  private final MatchCache cache = new MatchCache(index);
  private final List<String> received = new ArrayList<>();

  private void subscribe(String queue, MessageSink sink) {
    SubscriptionOwner owner = new SubscriptionOwner() {};
    OutboundBuffer gate = new OutboundBuffer(new BlockPool(0), Long.MAX_VALUE);
    byte[] group = queue == null ? null : queue.getBytes(US_ASCII);
    index.add(new SubscriptionEntry(owner, gate, new byte[] {'a'}, group, null, sink));
  }

  private void note(Message message) {
    received.add(new String(message.payload(), US_ASCII));
  }

  private void publish(Publication publication, String payload) {
    Message message = Message.of("a", null, null, payload.getBytes(US_ASCII));
    if (!publication.fits(null, message)) {
      context.fanOut().endRun();
      publication.rewind();
    }
    publication.add(null, message);
    context.fanOut().route(Publisher.SERVER, cache.match(new byte[] {'a'}, 0, 1), publication);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60_000, 1 << 20})
  void shouldLendTheArrayOfAnIdlePublisherToTheNext(int size) {
    subscribe(null, this::note);
    Publication idle = new Publication(context.memory());
    publish(idle, "x".repeat(size));
    byte[] array = idle.message().buffer();
    context.fanOut().endBatch();
    assertEquals(0, idle.message().buffer().length);

    Publication next = new Publication(context.memory());
    publish(next, "y".repeat(size));
    assertSame(array, next.message().buffer());
    context.fanOut().endBatch();
    assertEquals(List.of("x".repeat(size), "y".repeat(size)), received);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "workers")
  void shouldKeepAMessageWhileItsReceiversEndBatches(String queue) {
    for (int i = 0; i < 2; i++) {
      subscribe(
          queue == null ? null : queue + i,
          message -> {
            context.fanOut().endBatch();
            note(message);
          });
    }
    publish(new Publication(context.memory()), "whole");
    context.fanOut().endBatch();
    assertEquals(List.of("whole", "whole"), received);
  }

  @Test
  void shouldKeepTheOrderOverManyRunsAndArrays() {
    subscribe(null, this::note);
    List<String> sent = IntStream.range(0, 3_000).mapToObj(n -> n + "x".repeat(n % 500)).toList();
    Publication publication = new Publication(context.memory());
    sent.forEach(payload -> publish(publication, payload));
    context.fanOut().endBatch();
    assertEquals(sent, received);
  }
}
