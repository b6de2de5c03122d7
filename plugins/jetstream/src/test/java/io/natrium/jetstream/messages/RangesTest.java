package io.natrium.jetstream.messages;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.natrium.shared.log.Packed;
import java.lang.management.ManagementFactory;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangesTest {

  @Test
  void subtractsAsASetOfBitsDoes() {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      long one = random.nextLong();
      long other = random.nextLong();
      byte[] written = of(other).write().toArray();
      Ranges rest = of(one).without(Ranges.read(new Packed(written, 0, written.length)));
      assertArrayEquals(of(one & ~other).write().toArray(), rest.write().toArray());
    }
  }

  @Test
  void joinsTheNearestRangesOverItsLimit() {
    Ranges joined = of(0b1000_1000_0001).with(5, 3);
    assertArrayEquals(of(0b1000_1110_0001).write().toArray(), joined.write().toArray());
  }

  @Test
  void addsAndFindsASequenceAsASetOfBitsDoes() {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      long bits = i == 0 ? 0 : random.nextLong();
      int sequence = random.nextInt(Long.SIZE);
      assertEquals((bits & 1L << sequence) != 0, of(bits).contains(sequence));
      assertArrayEquals(
          of(bits | 1L << sequence).write().toArray(),
          of(bits).with(sequence, Long.SIZE).write().toArray());
    }
  }

  @Test
  void writesWhatEarlierReleasesRead() {
    Ranges ranges = new Ranges().add(3, 5).add(9, 9).add(200, 201);
    assertArrayEquals(new byte[] {3, 2, 4, 0, (byte) 191, 1, 1}, ranges.write().toArray());
  }

  @Test
  void subtractsOpenRanges() {
    Ranges open = new Ranges().add(3, 5).add(9, Long.MAX_VALUE);
    assertEquals(0, open.without(open).count());
    assertArrayEquals(
        new Ranges().add(21, Long.MAX_VALUE).write().toArray(),
        open.without(new Ranges().add(0, 20)).write().toArray());
  }

  /** The steps of a manifest from leader to follower, garbage included. */
  @Test
  void takesAFewBytesForEachGap() {
    int gaps = 250_000;
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    Ranges manifest = new Ranges();
    for (long i = 0; i < gaps; i++) {
      manifest.add(3 * i + 1, 3 * i + 1 + i % 2);
    }
    Packed written = manifest.write();
    Ranges listed = Ranges.read(new Packed(written.bytes(), 0, written.position()));
    Ranges missing = listed.without(new Ranges());
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertEquals(gaps, missing.count());
    assertEquals(2 * gaps, written.position());
    assertTrue(allocated < 20L * gaps, allocated / gaps + " bytes a gap for four copies");
  }

  private static Ranges of(long bits) {
    Ranges ranges = new Ranges();
    BitSet.valueOf(new long[] {bits}).stream().forEach(each -> ranges.add(each, each));
    return ranges;
  }
}
