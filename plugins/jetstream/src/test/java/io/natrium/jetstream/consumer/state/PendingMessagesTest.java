package io.natrium.jetstream.consumer.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingMessagesTest {

  private final PendingMessages ring = new PendingMessages();
  private final TreeSet<Long> expected = new TreeSet<>();
  private long last;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void keepsItsMessagesWhileItWrapsGrowsAndClosesHoles(int seed) {
    Random random = new Random(seed);
    for (int percentAdded : new int[] {80, 50, 10, 70}) {
      // While the oldest message stays, only closing the holes makes room.
      boolean keepsOldest = percentAdded == 50;
      for (int step = 0; step < (keepsOldest ? 100_000 : 25_000); step++) {
        if (expected.isEmpty() || random.nextInt(100) < percentAdded) {
          last += 1 + random.nextInt(3);
          add(last);
        } else if (!keepsOldest && random.nextBoolean()) {
          remove(expected.first());
        } else {
          Long some = expected.higher(random.nextLong(expected.first(), last + 1));
          remove(Objects.requireNonNullElse(some, expected.last()));
        }
      }
      assertEquals(expected.toString(), ring.toString());
    }
  }

  private void add(long sequence) {
    expected.add(sequence);
    ring.add(sequence, sequence + 1, sequence + 2, (int) sequence + 3);
    ring.node(ring.find(sequence), (int) sequence + 4);
  }

  private void remove(long sequence) {
    int slot = ring.find(sequence);
    assertEquals(sequence + 1, ring.number(slot));
    assertEquals(sequence + 2, ring.time(slot));
    assertEquals(sequence + 3, ring.deliveries(slot));
    assertEquals(sequence + 4, ring.node(slot));
    ring.remove(slot);
    expected.remove(sequence);
    assertEquals(-1, ring.find(sequence));
  }
}
