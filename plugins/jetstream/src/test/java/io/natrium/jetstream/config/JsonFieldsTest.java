package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonFieldsTest {

  @Test
  void shouldNotPurgeUpToASequenceThatExceeds64Bits(@TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).start("")) {
      server.api("STREAM.CREATE.S", "{'name':'S'}");
      for (String sequence : List.of("1e99", "99999999999999999999", "-1e99", "1.5")) {
        JsonObject answer = server.api("STREAM.PURGE.S", "{'seq':" + sequence + "}");
        assertEquals(10025, answer.object("error").number("err_code"), sequence);
      }
      assertEquals(0, server.api("STREAM.INFO.S", "").object("state").number("last_seq"));
      assertTrue(server.api("STREAM.PURGE.S", "{'seq':18446744073709551615}").flag("success"));
    }
  }
}
