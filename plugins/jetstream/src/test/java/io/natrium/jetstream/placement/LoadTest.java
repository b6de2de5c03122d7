package io.natrium.jetstream.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.peer.Peer;
import org.junit.jupiter.api.Test;

class LoadTest {
  private static Load stream(long maxBytes, long bytes, long present) {
    return Load.of(StreamConfig.builder().name("S").maxBytes(maxBytes).build(), bytes, present);
  }

  @Test
  void shouldKeepMessagesOutOfWhatOthersHaveReserved() {
    Peer.Room room = new Peer.Room(100, 40, Long.MAX_VALUE);
    Load load = stream(40, 10, 10).plus(stream(-1, 30, 30));
    assertTrue(load.admits(stream(-1, 30, 0), room));
    assertFalse(load.admits(stream(-1, 31, 0), room));
    assertFalse(load.admits(stream(31, 1, 0), room));
  }

  @Test
  void shouldCountWhatIsOnItsWayAgainstTheDisk() {
    Peer.Room room = new Peer.Room(1_000, 10, 50);
    Load load = stream(-1, 40, 10);
    assertTrue(load.admits(stream(-1, 20, 0), room));
    assertFalse(load.admits(stream(-1, 21, 0), room));
    assertTrue(load.admits(stream(960, 0, 0), room));
    assertFalse(load.admits(stream(961, 0, 0), room));
  }
}
