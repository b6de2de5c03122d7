package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The official Java client in an account with {@code check_subscribe_permissions}. */
@Timeout(60)
@Tag("slow")
class PerKeyPermissionsTest {

  private static final String ON = "check_subscribe_permissions: true";
  private static final String CONFIG =
      """
      port: -1
      jetstream { store_dir: '%s' }
      accounts { APP { jetstream { %s }, exports: [{ service: "$JS.API.>" }], users: [
        { user: admin, password: p }
        { user: alice, password: p,
          permissions: { subscribe: ["$KV.profiles.alice.>", "own", "_INBOX_alice.>"] } }
      ] }
      OTHER {
        jetstream: enabled
        imports: [{ service: { account: APP, subject: "$JS.API.>" }, to: "APP.>" }]
        users: [{ user: guest, password: p, permissions: { subscribe: "_INBOX_guest.>" } }]
      } }
      """;

  @TempDir Path directory;
  private EmbeddedServer server;
  private final List<Connection> clients = new ArrayList<>();

  private void start(String option) {
    server =
        EmbeddedServer.start(
            CONFIG.formatted(directory, option),
            builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  @AfterEach
  void stop() throws Exception {
    for (Connection client : clients) {
      client.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private Connection connect(String user) throws Exception {
    Connection client =
        Nats.connect(
            server.clientOptions().userInfo(user, "p").inboxPrefix("_INBOX_" + user).build());
    clients.add(client);
    return client;
  }

  /** Revision 1 is Bob's. */
  private KeyValue bucket() throws Exception {
    Connection admin = connect("admin");
    admin
        .keyValueManagement()
        .create(KeyValueConfiguration.builder().name("profiles").maxHistoryPerKey(5).build());
    KeyValue all = admin.keyValue("profiles");
    all.put("bob.city", "Rome");
    return all;
  }

  @Test
  void shouldLetAUserWorkWithItsOwnKeysAlone() throws Exception {
    start(ON);
    KeyValue all = bucket();
    KeyValue own = connect("alice").keyValue("profiles");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    own.watch(
        "alice.>",
        new KeyValueWatcher() {
          @Override
          public void watch(KeyValueEntry entry) {
            seen.add(entry.getValueAsString());
          }

          @Override
          public void endOfData() {}
        });

    long first = own.put("alice.city", "Oslo");
    all.put("bob.city", "Bern");
    own.update("alice.city", "Riga", first);

    assertEquals(List.of("Oslo", "Riga"), List.of(seen.take(), seen.take()));
    assertEquals("Riga", own.get("alice.city").getValueAsString());
    assertEquals("Oslo", own.get("alice.city", first).getValueAsString());
    assertEquals(2, own.history("alice.city").size());
    assertEquals(List.of("alice.city"), own.keys("alice.>"));
    assertEquals("Bern", all.get("bob.city").getValueAsString());
    assertThrows(JetStreamApiException.class, () -> own.get("bob.city"));
    assertThrows(JetStreamApiException.class, () -> own.get("bob.city", 1));
    JetStreamApiException refusal = assertThrows(JetStreamApiException.class, own::keys);
    assertEquals(19001, refusal.getApiErrorCode());
    assertEquals("no permission to read \"$KV.profiles.>\"", refusal.getErrorDescription());
  }

  @Test
  void shouldProtectWhatWasStoredBeforeTheOptionWasSet() throws Exception {
    start("");
    bucket();
    assertEquals("Rome", connect("alice").keyValue("profiles").get("bob.city").getValueAsString());
    stop();

    start(ON);

    KeyValue own = connect("alice").keyValue("profiles");
    assertThrows(JetStreamApiException.class, () -> own.get("bob.city"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotTakeARepublishedMessageForARequestOfTheServer(boolean isOn) throws Exception {
    start(isOn ? ON : "");
    bucket();
    Connection guest = connect("guest");
    Republish relay =
        Republish.builder().source("own").destination("APP.STREAM.CREATE.COPY").build();
    guest
        .jetStreamManagement()
        .addStream(
            StreamConfiguration.builder().name("RELAY").subjects("own").republish(relay).build());
    BlockingQueue<String> audit = new LinkedBlockingQueue<>();
    Connection admin = connect("admin");
    admin
        .createDispatcher(advisory -> audit.add(new String(advisory.getData(), UTF_8)))
        .subscribe("$JS.EVENT.ADVISORY.API");
    admin.RTT();

    String request = "{\"name\":\"COPY\",\"mirror\":{\"name\":\"KV_profiles\"}}";
    guest.jetStream().publish("own", request.getBytes(UTF_8));
    // With the second PubAck, the first message has been republished.
    guest.jetStream().publish("own", request.getBytes(UTF_8));
    guest.request("APP.STREAM.DELETE.COPY", new byte[0]).get();

    String told = audit.take();
    while (!told.contains("STREAM.CREATE.COPY") && !told.contains("STREAM.DELETE.COPY")) {
      told = audit.take();
    }
    assertTrue(told.contains("STREAM.DELETE.COPY") && told.contains("10059"), told);
    assertEquals(List.of("KV_profiles"), admin.jetStreamManagement().getStreamNames());
  }

  @Test
  void shouldRefuseReplicationInsideTheAccount() {
    RuntimeException refusal =
        assertThrows(RuntimeException.class, () -> start(ON + ", cluster_traffic: owner"));

    assertTrue(refusal.getMessage().contains("cluster_traffic: system"), refusal.getMessage());
  }
}
