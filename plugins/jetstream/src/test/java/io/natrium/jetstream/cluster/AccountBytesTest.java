package io.natrium.jetstream.cluster;

import static io.natrium.jetstream.config.Storage.FILE;
import static io.natrium.jetstream.config.Storage.MEMORY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class AccountBytesTest {
  private static AccountBytes files(long single, long triple) {
    return AccountBytes.of(
        (kind, replicas) -> kind != FILE ? 0 : replicas == 1 ? single : replicas == 3 ? triple : 0);
  }

  @Test
  void shouldLeaveEachTierWhatOtherServersDoNotTakeOfIt() {
    AccountBytes elsewhere = files(10, 3 * 50);
    assertEquals(990, elsewhere.leftOf(1_000, FILE, 1, true));
    assertEquals(950, elsewhere.leftOf(1_000, FILE, 3, true));
    assertEquals(840, elsewhere.leftOf(1_000, FILE, 3, false));
    assertEquals(1_000, elsewhere.leftOf(1_000, MEMORY, 3, false));
    assertEquals(0, elsewhere.leftOf(100, FILE, 1, false));
  }
}
