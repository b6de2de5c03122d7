package io.natrium.verify.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.verify.client.EmbeddedServer;
import java.io.InputStream;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lists more connections than a test may have descriptors for, so they are in the process. */
@Tag("long")
@Timeout(600)
class ManyConnectionsTest {
  private static final int CONNECTIONS = 100_000;

  @Test
  void shouldListAllPageByPage() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1, http: '127.0.0.1:-1', max_connections: 200000, ping_interval: '1h'",
            builder -> builder.plugin("monitoring", new MonitoringPlugin()))) {
      for (int i = 0; i < CONNECTIONS; i++) {
        InProcessConnection connection = server.server().connect();
        assertEquals('I', connection.input().read());
        connection.output().write("CONNECT {}\r\nSUB a 1\r\n".getBytes(UTF_8));
      }
      String pages =
          server.server().ports().of("monitoring").get(0) + "/connz?subs=1&limit=1000&offset=";
      Set<Long> seen = new HashSet<>();
      for (int offset = 0; offset < CONNECTIONS; offset += 1000) {
        try (InputStream page = URI.create(pages + offset).toURL().openStream()) {
          JsonObject.read(new String(page.readAllBytes(), UTF_8))
              .objects("connections")
              .forEach(one -> seen.add(one.number("cid")));
        }
      }
      assertEquals(CONNECTIONS, seen.size());
    }
  }
}
