package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HandshakeShareTest {

  @Test
  void shouldKeepRoomForUsualHandshakesAndGiveAllBack() {
    AtomicLong all = new AtomicLong();
    HandshakeShare large = new HandshakeShare(all, 100_000);
    HandshakeShare usual = new HandshakeShare(all, 100_000);
    large.add(30_000);
    assertTrue(large.fits());
    large.add(30_000);
    assertFalse(large.fits());
    usual.add(2_000);
    assertTrue(usual.fits());
    large.release();
    large.release();
    usual.release();
    assertEquals(0, all.get());
  }
}
