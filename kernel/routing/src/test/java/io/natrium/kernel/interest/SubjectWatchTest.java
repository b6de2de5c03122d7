package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SubjectWatchTest {

  private static final List<String> PATTERNS =
      List.of("a.b", "a.c", "a.b.c", "a.*", "a.>", "*.b", "*.*", ">", "a.*.c", "ab", "a", "b.>");
  private static final List<String> SUBJECTS = List.of("a", "ab", "a.b", "a.c", "a.b.c", "b.b");

  private final SubscriptionIndex index =
      new SubscriptionIndex(new MatchMemory(MemoryBudget.of(1L << 30)));
  private final OutboundBuffer outbound = new OutboundBuffer(new BlockPool(0), Long.MAX_VALUE);
  private final Random random = new Random(20261217);

  /** Remembers what it was told last. */
  private static final class Watch extends SubjectWatch {

    private final String name;
    private final String queue;
    private boolean subscribed;

    Watch(String subject, String queue) {
      super(subject.getBytes(US_ASCII), queue == null ? null : queue.getBytes(US_ASCII));
      this.name = subject;
      this.queue = queue;
    }

    @Override
    protected void changed(boolean now) {
      assertEquals(!subscribed, now, "told changes only");
      subscribed = now;
    }

    private boolean isFor(SubscriptionEntry entry) {
      byte[] literal = name.getBytes(US_ASCII);
      return Subjects.matches(entry.subjectBytes(), literal, 0, literal.length)
          && (queue == null || queue.equals(entry.queue()));
    }
  }

  @Test
  void shouldKnowWhetherAnybodyIsSubscribed() {
    List<Watch> watches = new ArrayList<>();
    List<SubscriptionEntry> entries = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      if (entries.size() < 5 && random.nextBoolean()) {
        entries.add(subscribe());
      } else if (!entries.isEmpty()) {
        index.remove(entries.remove(random.nextInt(entries.size())));
      }
      if (watches.size() < 12 && random.nextInt(4) == 0) {
        Watch watch =
            new Watch(
                SUBJECTS.get(random.nextInt(SUBJECTS.size())), random.nextBoolean() ? "q" : null);
        index.watch(watch);
        watches.add(watch);
      } else if (random.nextInt(20) == 0 && !watches.isEmpty()) {
        index.forget(watches.remove(random.nextInt(watches.size())));
      }
      for (Watch watch : watches) {
        assertEquals(entries.stream().anyMatch(watch::isFor), watch.subscribed, watch.name);
      }
    }
  }

  private SubscriptionEntry subscribe() {
    byte[] subject = PATTERNS.get(random.nextInt(PATTERNS.size())).getBytes(US_ASCII);
    byte[] queue = random.nextBoolean() ? "q".getBytes(US_ASCII) : null;
    SubscriptionEntry entry =
        new SubscriptionEntry(null, outbound, subject, queue, "1".getBytes(US_ASCII), null);
    index.add(entry);
    return entry;
  }
}
