package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class SubscriptionTableTest {
  private final SubscriptionTable table = new SubscriptionTable();

  private SubscriptionEntry add(String subject, String queue) {
    byte[] group = queue == null ? null : queue.getBytes(US_ASCII);
    SubscriptionEntry entry =
        new SubscriptionEntry(
            SubscriptionOwner.NONE, null, subject.getBytes(US_ASCII), group, null, null);
    table.add(entry);
    return entry;
  }

  private int count(byte[] subject) {
    MatchCollector found = new MatchCollector();
    table.collect(subject, 0, subject.length, SubjectHash.of(subject, 0, subject.length), found);
    return found.count();
  }

  @Test
  void shouldHoldWhatWasAddedWhileItGrowsAndShrinks() {
    Random random = new Random(1);
    List<SubscriptionEntry> present = new ArrayList<>();
    for (int step = 0; step < 40_000; step++) {
      boolean grows = step / 5_000 % 2 == 0;
      if (present.isEmpty() || random.nextInt(10) < (grows ? 7 : 2)) {
        present.add(add("s." + random.nextInt(2_000), "q" + step));
      } else {
        SubscriptionEntry entry = present.remove(random.nextInt(present.size()));
        int before = count(entry.subjectBytes());
        assertSame(entry, table.find(entry.subjectBytes(), entry.queueBytes()));
        assertTrue(table.remove(entry));
        assertFalse(table.remove(entry));
        assertEquals(before - 1, count(entry.subjectBytes()));
      }
      assertEquals(present.size(), table.size());
      if (step % 500 == 0) {
        assertEquals(Set.copyOf(present), Set.copyOf(table));
      }
    }
  }

  @Test
  void shouldShowAReaderWhatStaysWhileOtherSubjectsComeAndGo() throws Exception {
    List<SubscriptionEntry> staying = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      staying.add(add("stays." + i, null));
    }
    FutureTask<Void> writer = new FutureTask<>(this::churn, null);
    new Thread(writer).start();
    do {
      staying.forEach(entry -> assertEquals(1, count(entry.subjectBytes())));
    } while (!writer.isDone());
    writer.get();
  }

  private void churn() {
    for (int round = 0; round < 400; round++) {
      List<SubscriptionEntry> passing = new ArrayList<>();
      for (int i = 0; i < round; i++) {
        passing.add(add(round + "." + i, null));
      }
      passing.forEach(table::remove);
    }
  }
}
