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

  private static String refusal(JsonObject answer) {
    return answer.object("error").text("description");
  }

  private static JsonObject consumer(
      StoreServer server, String name, String metadata, boolean isOfSource) {
    return server.api(
        "CONSUMER.CREATE.S." + name,
        "{'stream_name':'S','config':{'durable_name':'%s','sourcing':%s,'metadata':{%s}}}"
            .formatted(name, isOfSource, metadata));
  }

  @Test
  void shouldRefuseANewUnknownKey(@TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).start("")) {
      String stream = "{'name':'S','metadata':{'Natrium.VERSIONS':'3'}}";
      assertTrue(refusal(server.api("STREAM.CREATE.S", stream)).endsWith("\"natrium.versions\""));
      assertEquals("", refusal(server.api("STREAM.CREATE.S", "{'name':'S'}")));
      assertTrue(refusal(server.api("STREAM.UPDATE.S", stream)).endsWith("\"natrium.versions\""));
      assertEquals("", refusal(consumer(server, "old", "", false)));
      for (String name : List.of("old", "new", "")) {
        String config = name.isEmpty() ? "" : "'durable_name':'" + name + "',";
        JsonObject answer =
            server.api(
                name.isEmpty() ? "CONSUMER.CREATE.S" : "CONSUMER.CREATE.S." + name,
                "{'stream_name':'S','config':{%s'metadata':{'natrium.dead_leter':'T'}}}"
                    .formatted(config));
        assertTrue(refusal(answer).endsWith("\"natrium.dead_letter\""), answer.toString());
      }
      assertEquals(1, server.state("S").number("consumer_count"));
    }
  }

  @Test
  void shouldKeepACopiedKeyWithAWarning(@TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).start("")) {
      assertFalse(server.api("STREAM.CREATE.T", "{'name':'T'}").has("warnings"));
      String config = "{'name':'S','metadata':{'Natrium.VERSIONS':'3',%s}}";
      server.api("STREAM.CREATE.S", config.formatted("'natrium.standby':'origin'"));
      consumer(server, "c", "'natrium.dead_leter':'T'", true);
      server.api("STREAM.UPDATE.S", config.formatted("'natrium.standby':'open'"));
      server.start("streams: [{name: S, metadata: {'Natrium.VERSIONS': '3'}}]");
      assertEquals("", refusal(server.api("STREAM.UPDATE.S", config.formatted("'a':'b'"))));
      assertEquals("", refusal(server.api("STREAM.CREATE.S", config.formatted("'a':'b'"))));
      assertEquals("", refusal(consumer(server, "c", "'natrium.dead_leter':'U','a':'b'", true)));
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
