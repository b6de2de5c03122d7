package io.natrium.jetstream.cluster;

import static io.natrium.jetstream.config.Storage.FILE;
import static io.natrium.jetstream.config.Storage.MEMORY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import org.junit.jupiter.api.Test;

class AccountBytesTest {
  private static AccountBytes files(long single, long triple) {
    return AccountBytes.of(
        (kind, replicas) -> kind != FILE ? 0 : replicas == 1 ? single : replicas == 3 ? triple : 0);
  }

  @Test
  void shouldLeaveEachTierWhatOtherServersDoNotTakeOfIt() {
    AccountBytes elsewhere = files(10, 2 * 100 + 3 * 50).withoutCopiesOf(files(7, 100));
    assertEquals(990, elsewhere.leftOf(1_000, FILE, 1, true));
    assertEquals(950, elsewhere.leftOf(1_000, FILE, 3, true));
    assertEquals(840, elsewhere.leftOf(1_000, FILE, 3, false));
    assertEquals(1_000, elsewhere.leftOf(1_000, MEMORY, 3, false));
    assertEquals(0, elsewhere.leftOf(100, FILE, 1, false));
  }

  @Test
  void shouldGiveNoCreditForCopiesThatAreMissing() {
    assertEquals(AccountBytes.NONE, files(0, 100).withoutCopiesOf(files(0, 100)));
  }

  @Test
  void shouldReadWhatItWrites() {
    assertEquals(
        files(3, 4),
        AccountBytes.read(JsonObject.read(new JsonOut().tree(files(3, 4).fields()).text())));
  }
}
