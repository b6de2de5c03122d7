package io.natrium.jetstream.messages;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.natrium.shared.log.Packed;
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

  private static Ranges of(long bits) {
    Ranges ranges = new Ranges();
    BitSet.valueOf(new long[] {bits}).stream().forEach(each -> ranges.add(each, each));
    return ranges;
  }
}
