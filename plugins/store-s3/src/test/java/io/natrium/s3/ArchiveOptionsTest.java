package io.natrium.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.store.Archive;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ArchiveOptionsTest {
  private final Problems problems = new Problems();

  private Duration deleteAfter(String... values) throws IOException {
    Position none = Position.none();
    ConfigMap.Builder block =
        ConfigMap.builder(none)
            .put("directory", none, new ConfigText("unused", none))
            .put("accounts", none, new ConfigText("*", none));
    for (String value : values) {
      block.put("delete_after", none, new ConfigText(value, none));
    }
    try (Stores stores = new Stores()) {
      return ArchiveOptions.read(ConfigFields.of(block.build(), problems), Map.of())
          .prepare()
          .apply(stores.requests(Requests.BASE_LIMIT))
          .deleteAfter();
    }
  }

  @Test
  void delaysDeletionsByUpToAYear() throws IOException {
    assertEquals(Archive.DELETE_AFTER, deleteAfter());
    assertEquals(Duration.ZERO, deleteAfter("0s"));
    assertEquals(Duration.ofDays(365), deleteAfter("8760h"));
    assertFalse(problems.hasErrors());
    deleteAfter("8761h");
    deleteAfter("-1s");
    assertEquals(2, problems.errors().size());
  }
}
