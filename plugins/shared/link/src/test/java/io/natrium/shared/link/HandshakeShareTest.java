package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class HandshakeShareTest {

  @Test
  void shouldKeepRoomForUsualHandshakesAndGiveAllBack() {
    HeapMeter all = MemoryBudget.of(800_000).meter("handshakes", HeapMeter.Kind.TRANSIENT, 100_000);
    HandshakeShare large = new HandshakeShare(all);
    HandshakeShare usual = new HandshakeShare(all);
    large.add(30_000);
    assertTrue(large.fits());
    large.add(30_000);
    assertFalse(large.fits());
    usual.add(2_000);
    assertTrue(usual.fits());
    large.release();
    large.release();
    usual.release();
    assertEquals(0, all.used());
  }
}
