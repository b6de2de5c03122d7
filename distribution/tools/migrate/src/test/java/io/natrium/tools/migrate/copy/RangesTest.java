package io.natrium.tools.migrate.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RangesTest {

  @Test
  void boundsOfAnySizeComeBackInParts() {
    Ranges ranges = new Ranges().add(1, 1).add(128, 256).add(16_640, 1L << 40);
    ranges.add(Long.MAX_VALUE - 1, Long.MAX_VALUE);
    List<String> parts = new ArrayList<>();
    ranges.inParts(3, parts::add);
    assertEquals(
        List.of("1-1,128-256", "16640-1099511627776", "9223372036854775806-9223372036854775807"),
        parts);
    assertEquals(ranges.toString(), Ranges.parse(ranges.toString()).toString());
  }

  @Test
  void aDifferenceIsThatOfTheSets() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      BitSet some = BitSet.valueOf(new long[] {random.nextLong() << 1});
      BitSet others = BitSet.valueOf(new long[] {random.nextLong() << 1});
      String difference = of(some).minus(of(others)).toString();
      some.andNot(others);
      assertEquals(of(some).toString(), difference);
    }
  }

  @Test
  void theLastRangeOfAUnionSpansWhatDoesNotFit() {
    List<long[]> pairs =
        List.of(new long[] {9, 9}, new long[] {1, 2}, new long[] {3, 4}, new long[] {6, 7});
    assertEquals("1-4,6-7,9-9", Ranges.union(pairs, 3).toString());
    assertEquals("1-4,6-9", Ranges.union(pairs, 2).toString());
  }

  private static Ranges of(BitSet set) {
    return Ranges.of(set.stream().asLongStream().toArray());
  }
}
