package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataKeysTest {

  @Test
  void shouldWarnInTheInfoOfStreamsAndConsumers(@TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).start("")) {
      assertFalse(server.api("STREAM.CREATE.T", "{'name':'T'}").has("warnings"));
      server.api("STREAM.CREATE.S", "{'name':'S','metadata':{'Natrium.VERSIONS':'3'}}");
      server.api(
          "CONSUMER.CREATE.S.c",
          "{'stream_name':'S','config':{'durable_name':'c','metadata':{'natrium.dead_leter':'T'}}}");
      server.start("");
      JsonObject stream = server.api("STREAM.INFO.S", "");
      assertTrue(stream.texts("warnings").get(0).endsWith("\"natrium.versions\""));
      assertEquals(
          List.of(
              "metadata key \"natrium.dead_leter\" is unknown and has no effect;"
                  + " the nearest known key is \"natrium.dead_letter\""),
          server.api("CONSUMER.INFO.S.c", "").object("delivered").texts("warnings"));
    }
  }

  @Test
  void shouldSayNothingOfKnownAndForeignKeys() {
    Map<String, String> metadata = Map.of("natrium.order_by", "", "natrium", "", "", "");
    assertEquals(List.of(), MetadataKeys.CONSUMER.warnings(metadata));
  }

  @ParameterizedTest
  @CsvSource({"any, 0", "all, 1", "ANY, 1"})
  void shouldWarnOfAnUnknownChoiceForDirectGets(String value, int warnings) {
    StreamConfig stream =
        StreamConfig.builder()
            .name("S")
            .subjects(List.of("s"))
            .metadata(Map.of("natrium.direct_get", value))
            .build();
    assertEquals(warnings, MetadataKeys.warnings(stream).size());
  }

  @Test
  void shouldSayWhereAKeyBelongs() {
    String warning = MetadataKeys.STREAM.warnings(Map.of("natrium.dead_letter", "DEAD")).get(0);
    assertTrue(warning.endsWith("has no effect on a stream; set it on a consumer"), warning);
  }

  @Test
  void shouldBoundAndEscapeWhatItRepeats() {
    Map<String, String> metadata = new HashMap<>();
    for (int i = 0; i < 20; i++) {
      metadata.put("natrium.\n" + i + "x".repeat(5000), "");
    }
    List<String> warnings = MetadataKeys.STREAM.warnings(metadata);
    assertEquals(
        List.of("12 more metadata keys are unknown"), warnings.subList(8, warnings.size()));
    assertTrue(warnings.stream().allMatch(text -> text.length() < 200 && !text.contains("\n")));
  }
}
