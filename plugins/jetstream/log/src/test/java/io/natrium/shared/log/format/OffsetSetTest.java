package io.natrium.shared.log.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OffsetSetTest {

  @Test
  void holdsTheSameAfterItWasWrittenAndRead() {
    Random random = new Random(1);
    OffsetSet set = new OffsetSet();
    Set<Long> expected = new HashSet<>();
    for (int i = 0; i < 20_000; i++) {
      // dense below 1 MiB, sparse up to 64 MiB
      long offset = (long) random.nextInt(i % 2 == 0 ? 1 << 15 : 1 << 21) << 5;
      assertEquals(expected.add(offset), set.add(offset));
    }
    byte[] bytes = new byte[set.length() + 100];
    set.write(bytes, 50);
    OffsetSet read = OffsetSet.read(bytes, 50, set.length());
    for (long offset = 0; offset < 64 << 20; offset += 32) {
      assertEquals(expected.contains(offset), read.contains(offset));
    }
  }

  @Test
  void isEmptyAtFirst() {
    OffsetSet set = new OffsetSet();
    assertFalse(set.contains(0));
    assertFalse(set.contains(1L << 33));
    assertEquals(0, set.length());
    assertTrue(set.add(1L << 33));
    assertTrue(set.copy().contains(1L << 33));
  }
}
