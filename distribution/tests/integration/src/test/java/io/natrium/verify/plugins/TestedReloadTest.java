package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.tcp.TcpPlugin;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test of a reload says without a server what a running one would. */
@Tag("slow")
class TestedReloadTest {

  @TempDir private Path folder;

  private void test(String running, String next) throws IOException, ReloadException {
    NatsServer.builder()
        .configText("port: 4222\n" + running)
        .plugin("tcp", new TcpPlugin())
        .plugin("monitoring", new MonitoringPlugin())
        .plugin("websocket", new WebsocketPlugin())
        .testReload(Files.writeString(folder.resolve("next.conf"), "port: 4222\n" + next));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "max_payload: 1kb | max_payload: 2kb",
        "http: 8222 | http: 8222",
        "debug: false | http: 8222",
        "debug: false | websocket { port: 8080, no_tls: true }",
        "websocket { port: 8080, no_tls: true } | websocket { port: 8080, no_tls: true }",
      })
  void shouldTakeWhatARunningServerTakes(String running, String next) {
    assertDoesNotThrow(() -> test(running, next));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "debug: true | max_subs: 4 | MaxSubs: old=0, new=4",
        "http: 8222 | http: 8223 | HTTPPort: old=8222, new=8223",
        "http: 8222 | debug: true | HTTPPort: old=8222, new=0",
        "websocket { port: 8080, no_tls: true } | websocket { port: 8081, no_tls: true }"
            + " | Websocket: only its block tls can",
      })
  void shouldNameWhatNeedsARestart(String running, String next, String what) {
    String message = assertThrows(ReloadException.class, () -> test(running, next)).getMessage();
    assertTrue(message.startsWith("config reload not supported for " + what), message);
  }

  @Test
  void shouldTestTheFileThatWouldBeReloaded() {
    ConfigRejectedException wrong =
        assertThrows(ConfigRejectedException.class, () -> test("", "tls { cert_file: \"/none\" }"));
    assertEquals(folder.resolve("next.conf") + ":2:1: ", wrong.getMessage().split("(?<=: )")[0]);
  }
}
