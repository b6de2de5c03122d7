package io.natrium.tcp.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DescriptorLimitTest {
  private final BitSet open = new BitSet();
  private int max = 1000;
  private int probes;
  private final DescriptorLimit limit =
      new DescriptorLimit(DescriptorLimit.RESERVED, () -> max, this::probe);

  private int probe() {
    probes++;
    return open.nextClearBit(0);
  }

  private boolean accept() {
    int descriptor = open.nextClearBit(0);
    open.set(descriptor);
    return !limit.isReachedAfter(descriptor);
  }

  private void acceptAll() {
    while (accept()) {
      assertTrue(open.length() < max);
    }
  }

  @Test
  void shouldLeaveTheReserveFreeWhileConnectionsComeAndGo() {
    Random random = new Random(1);
    acceptAll();
    for (int round = 0; round < 500; round++) {
      assertTrue(limit.isReached());
      open.clear(random.nextInt(open.length()));
      assertFalse(limit.isReached());
      acceptAll();
      assertEquals(max - DescriptorLimit.RESERVED, open.length());
    }
  }

  @Test
  void shouldNotProbeFarFromTheLimit() {
    for (int count = 0; count < 900; count++) {
      assertTrue(accept());
    }
    assertEquals(0, probes);
  }

  @Test
  void shouldFollowALimitThatChanges() {
    assertTrue(accept());
    max = 200;
    acceptAll();
    assertEquals(200 - DescriptorLimit.RESERVED, open.length());
    max = 300;
    assertFalse(limit.isReached());
    acceptAll();
    assertEquals(300 - DescriptorLimit.RESERVED, open.length());
  }
}
