package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limit of CONNECT, and the keys and algorithms that are refused. */
@Tag("slow")
class ConnectLineTest {

  private static final String TOO_LONG = "-ERR 'maximum control line exceeded'";

  private record Asking(int maxConnectLine) implements Authenticator {
    @Override
    public boolean required() {
      return false;
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return CompletableFuture.completedStage(new AuthDecision.Abstain());
    }
  }

  private static String answer(EmbeddedServer server, String field, String value)
      throws IOException {
    try (RawClient client = server.open()) {
      client.frame();
      client.send("CONNECT {\"verbose\":true,\"%s\":\"%s\"}\r\n".formatted(field, value));
      return client.frame().line();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0, 4096",
    "'', 65536, 65536",
    "max_control_line: 8192, 65536, 65536",
    "max_control_line: 8192, 30000, 8192",
    "max_control_line: 1024, 65536, 1024",
    "max_connect_line: 512, 65536, 512",
    "max_connect_line: 200000, 0, 200000"
  })
  void shouldLimitConnectAlone(String option, int wanted, int limit) throws IOException {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                option + '\n', builder -> builder.authenticator(new Asking(wanted)));
        RawClient client = server.connect()) {
      assertEquals("+OK", answer(server, "name", "x".repeat(limit - 30)));
      assertEquals(TOO_LONG, answer(server, "name", "x".repeat(limit - 25)));
      client.subscribe("x".repeat(1000), "1");
      assertEquals(List.of(), client.flush());
      client.subscribe("x".repeat(8200), "2");
      assertEquals(TOO_LONG, client.frame().line());
    }
  }

  @ParameterizedTest
  @CsvSource({"UPQ2, 2108, ML-DSA-44", "UPQ5, 4156, ML-DSA-87"})
  void shouldNameAPostQuantumKeyInConnect(
      String start, int length, String algorithm, @TempDir Path folder) throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = EmbeddedServer.start("authorization { user: a, password: b }\n")) {
      assertTrue(answer(server, "nkey", start + "A".repeat(length - 4)).startsWith("-ERR"));
      log.await("post-quantum keys (" + algorithm + ") are not supported");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "max_connect_line: -1 | max_connect_line value cannot be negative",
        "allowed_algorithms: [] | allowed_algorithms cannot be empty",
        "allowed_algorithms: [ed25519, ml-dsa-44] | unsupported algorithm \"ml-dsa-44\"",
        "allowed_algorithms: [ML-DSA-65] | post-quantum keys (ML-DSA-65)",
        "authorization { users: [{nkey: UPQ2@}] } | post-quantum keys (ML-DSA-44)",
        "accounts { A { nkey: APQ3@ } } | post-quantum keys (ML-DSA-65)",
        "proxies { trusted: [{key: XPQW@}] } | post-quantum keys (X-Wing)"
      })
  void shouldRefuseAConfiguration(String config, String error) {
    RuntimeException refusal =
        assertThrows(
            RuntimeException.class,
            () -> EmbeddedServer.start(config.replace("@", "A".repeat(2104))).close());
    assertTrue(refusal.getMessage().contains(error), refusal.getMessage());
  }
}
