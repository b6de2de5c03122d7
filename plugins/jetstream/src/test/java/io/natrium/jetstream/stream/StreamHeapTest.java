package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.HeapBudget;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams that fill their share of the heap. */
class StreamHeapTest {

  private static final String REFUSED = "error 10023";
  private static final long ROOM = 512 << 10;

  private static StreamFixture withLittleRoom(UnaryOperator<StreamConfig.Builder> config) {
    StreamFixture on = new StreamFixture(config);
    HeapBudget heap = on.usage.heap();
    long limit =
        on.stream.config().storage() == Storage.FILE
            ? heap.limit()
            : Math.min(heap.limit(), StreamFixture.HEAP / 2);
    heap.add(limit - ROOM);
    return on;
  }

  /** Publishes on new subjects until one is refused; returns how many were stored. */
  private static int fill(StreamFixture on, String... headers) {
    int count = 0;
    while (!on.store("s." + count, headers).equals(REFUSED)) {
      assertTrue(++count < 100_000, "the stream has no limit");
    }
    return count;
  }

  @ParameterizedTest
  @EnumSource(Storage.class)
  void shouldOverwriteAndDeleteKeysOfAFullBucket(Storage storage) {
    StreamFixture on =
        withLittleRoom(
            config -> config.storage(storage).maxMsgsPerSubject(1).allowRollupHdrs(true));
    int keys = fill(on);

    for (int round = 0; round < 3; round++) {
      for (int key = 0; key < keys; key++) {
        assertNotEquals(REFUSED, on.store("s." + key));
      }
    }
    assertNotEquals(REFUSED, on.store("s.0", "KV-Operation", "PURGE", "Nats-Rollup", "sub"));
    assertEquals(keys, on.stream.messages().count());
  }

  @Test
  void shouldAddToTheHistoryOfAKeyInAFullBucket() {
    StreamFixture on = withLittleRoom(config -> config.maxMsgsPerSubject(5));
    fill(on);

    for (int revision = 0; revision < 10; revision++) {
      assertNotEquals(REFUSED, on.store("s.0"));
    }
  }

  @Test
  void shouldRefuseNewIdsInsteadOfForgettingOldOnes() {
    StreamFixture on =
        withLittleRoom(config -> config.maxMsgs(1).duplicateWindow(Duration.ofMinutes(2)));
    int count = 0;
    while (!on.store("s.1", "Nats-Msg-Id", "id" + count).equals(REFUSED)) {
      assertTrue(++count < 100_000, "the window has no limit");
    }
    assertTrue(count > ROOM / 50, "" + count);
    on.publish("r", "s.1", "Nats-Msg-Id", "next");
    on.answers.send();
    assertTrue(on.client.take().get(0).contains("shorten the duplicate window"));
    assertTrue(on.store("s.1", "Nats-Msg-Id", "id0").contains("duplicate"));
    assertNotEquals(REFUSED, on.store("s.1"));
    on.pass(300 * StreamFixture.SECOND);
    assertNotEquals(REFUSED, on.store("s.1", "Nats-Msg-Id", "next"));
  }

  @Test
  void shouldLeaveRoomForOtherStreams() {
    StreamFixture on = withLittleRoom(config -> config);
    fill(on);
    StreamConfig other = StreamConfig.builder().name("S").subjects(List.of("s.>")).build();
    on.table.create(StreamState.of("B", on.now, other), new CompletableFuture<>(), on.now);
    on.log.store();

    assertTrue(fill(on) > 100);
  }

  @Test
  void shouldFreeTheHeapOfPurgedSubjects() {
    StreamFixture on = withLittleRoom(config -> config);
    long empty = on.usage.heap().used();
    int count = fill(on);

    on.stream.changes().purge(new AccountStreams.Purge("", 0, 0), 0, on.now);
    on.log.store();

    assertTrue(on.usage.heap().used() - empty < ROOM / 50);
    assertTrue(fill(on) > count * 3 / 4);
  }

  @Test
  void shouldCountMessagesThatNeverExpire() {
    int plain = fill(withLittleRoom(config -> config.allowMsgTtl(true)));

    assertTrue(
        fill(withLittleRoom(config -> config.allowMsgTtl(true)), "Nats-TTL", "never") < plain);
  }
}
