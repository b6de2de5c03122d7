package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reload switches JetStream on and off, and has accounts import its API. */
class SwitchTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String INFO = "$JS.API.INFO";

  @TempDir private Path directory;

  private void configure(boolean isOn, String buyer) throws Exception {
    Files.writeString(
        directory.resolve("server.conf"),
        """
        accounts {
          SELLER { jetstream: enabled, exports: [{ service: "$JS.API.>" }] }
          BUYER { %s }
          OWN {}
        }
        system_account: OWN
        jetstream { enabled: %s, store_dir: '%s' }
        """
            .formatted(buyer, isOn, directory.resolve("store")));
  }

  private static JsonObject ask(NatsServer server, String account, String subject, String body)
      throws Exception {
    try (InternalClient client = server.client(account)) {
      byte[] answer =
          client
              .request(subject, body.getBytes(UTF_8), PATIENCE)
              .toCompletableFuture()
              .get()
              .payload();
      return JsonObject.read(new String(answer, UTF_8));
    }
  }

  private static boolean isServed(NatsServer server, String account) throws Exception {
    try {
      return !ask(server, account, INFO, "").has("error");
    } catch (ExecutionException nobody) {
      return false;
    }
  }

  private static void awaitSwitch(NatsServer server, boolean isOn) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    // A request to the API may get no answer during the switch.
    String account = "$SYS.REQ.ACCOUNT.SELLER.INFO";
    while (ask(server, "OWN", account, "").object("data").flag("jetstream_enabled") != isOn) {
      assertTrue(System.nanoTime() < end, "the account does not follow the reload");
    }
    assertEquals(isOn, isServed(server, "SELLER"));
  }

  @Test
  void shouldFollowReloads() throws Exception {
    configure(false, "");
    try (NatsServer server =
        NatsServer.builder()
            .configFile(directory.resolve("server.conf"))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start()) {
      awaitSwitch(server, false);
      configure(true, "");
      server.reload();
      awaitSwitch(server, true);
      ask(server, "SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
      assertEquals(1, ask(server, "SELLER", "s", "x").number("seq"));
      assertEquals(10039, ask(server, "BUYER", INFO, "").object("error").number("err_code"));
      configure(true, "imports: [{ service: { account: SELLER, subject: \"$JS.API.>\" } }]");
      server.reload();
      assertEquals(1, ask(server, "BUYER", INFO, "").number("streams"));
      configure(false, "");
      server.reload();
      awaitSwitch(server, false);
      configure(true, "");
      server.reload();
      awaitSwitch(server, true);
      assertEquals(2, ask(server, "SELLER", "s", "x").number("seq"));
    }
  }
}
