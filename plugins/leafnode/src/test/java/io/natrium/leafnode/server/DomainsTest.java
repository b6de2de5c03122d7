package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static io.natrium.leafnode.server.Servers.remote;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JetStream on both sides of a leaf node connection. */
@Timeout(120)
@Tag("slow")
class DomainsTest {

  @RegisterExtension final Servers servers = new Servers();
  @TempDir Path folder;

  private EmbeddedServer start(String domain, String leafnodes) throws IOException {
    return servers.start(
        "jetstream { domain: %s, store_dir: '%s' }".formatted(domain, folder.resolve(domain)),
        leafnodes);
  }

  private static JsonObject ask(RawClient client, String subject, String body) {
    try {
      String inbox = "_INBOX." + UUID.randomUUID();
      client.subscribe(inbox, inbox);
      client.send(
          "PUB %s %s %d\r\n%s\r\n"
              .formatted(subject, inbox, body.length(), body.replace('\'', '"')));
      return JsonObject.read(client.message().text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void shouldForwardWhatTheLeafNodeStoredWhileTheHubWasDown() throws IOException {
    EmbeddedServer hub = start("hub", LISTEN);
    EmbeddedServer leaf = start("site", remote(hub, ""));
    RawClient site = servers.client(leaf);
    ask(site, "$JS.API.STREAM.CREATE.READINGS", "{'name':'READINGS'}");
    ask(
        servers.client(hub),
        "$JS.API.STREAM.CREATE.ALL",
        "{'name':'ALL','sources':[{'name':'READINGS','external':{'api':'$JS.site.API'}}]}");
    hub.close();
    for (int i = 1; i <= 5; i++) {
      assertEquals(i, ask(site, "READINGS", "").number("seq"));
    }
    EmbeddedServer again = start("hub", LISTEN);
    servers.reload(
        leaf,
        "jetstream { domain: site, store_dir: '%s' }".formatted(folder.resolve("site")),
        remote(again, ""));
    servers.settle(site, servers.client(again));
    assertEquals(List.of("READINGS"), ask(site, "$JS.API.STREAM.NAMES", "").texts("streams"));
    Await.until(
        "the hub has the readings",
        () -> ask(site, "$JS.hub.API.STREAM.INFO.ALL", "").object("state").number("messages") == 5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepBucketsApartUnlessObjectStoresAreShared(boolean shared) throws IOException {
    EmbeddedServer hub = start("hub", LISTEN + "share_object_stores: " + shared);
    RawClient subscriber = servers.client(hub);
    subscriber.subscribe("*.bucket.>", "1");
    subscriber.flush();
    RawClient leaf = servers.rawLeaf(hub, "'jetstream':true,'domain':'site'");
    leaf.send("LMSG $KV.bucket.key 0\r\n\r\nLMSG $O.bucket.M.name 0\r\n\r\n");
    leaf.flush();
    assertEquals(
        shared ? List.of("$O.bucket.M.name") : List.of(),
        subscriber.flush().stream().map(Frame::subject).toList());
  }

  @Test
  void shouldCopyWithThePermissionsThatNatsServerNeeds() throws IOException {
    assertCopies("$JSC.R.*");
  }

  /** Takes the five seconds of the first request. */
  @Test
  @Tag("long")
  void shouldCopyWithThePermissionsThatEarlierReleasesNeeded() throws IOException {
    assertCopies("_INBOX.natrium.>");
  }

  private void assertCopies(String replies) throws IOException {
    String config =
        """
        jetstream { domain: hub, store_dir: '%s' }
        no_auth_user: a
        accounts { A { jetstream: on, users: [{user: a, password: a}, {user: site, password: site, permissions: {
          publish: ["mark.*", "%s", "$JS.S.*"], subscribe: ["$JS.site.API.CONSUMER.>", "$JS.FC.>"] }}] } }
        """
            .formatted(folder.resolve("hub"), replies);
    EmbeddedServer hub = servers.start(config, LISTEN);
    String url = "nats://site:site@127.0.0.1:" + Servers.port(hub, "leafnodes");
    RawClient site = servers.client(start("site", remote(url, "")));
    RawClient top = servers.client(hub);
    servers.settle(site, top);
    ask(site, "$JS.API.STREAM.CREATE.UP", "{'name':'UP'}");
    ask(site, "UP", "x");
    ask(
        top,
        "$JS.API.STREAM.CREATE.COPY",
        "{'name':'COPY','sources':[{'name':'UP','external':{'api':'$JS.site.API'}}]}");
    Await.until(
        "the hub has the message",
        () -> ask(top, "$JS.API.STREAM.INFO.COPY", "").object("state").number("messages") == 1);
  }

  @Test
  void shouldKeepReplicationApartWhereAnAccountSharesItsJetStream() throws IOException {
    EmbeddedServer hub = servers.start("default_js_domain { \"$G\": \"\" }", LISTEN);
    RawClient subscriber = servers.client(hub);
    subscriber.subscribe("*.*.probe", "1");
    subscriber.flush();
    RawClient leaf = servers.rawLeaf(hub, "'jetstream':true");
    leaf.send("LMSG $JSC.NATRIUM.probe 0\r\n\r\nLMSG $KV.bucket.probe 0\r\n\r\n");
    leaf.flush();
    assertEquals(
        List.of("$KV.bucket.probe"), subscriber.flush().stream().map(Frame::subject).toList());
  }

  @Test
  void shouldSendRequestsWithoutADomainToTheDefaultOne() throws IOException {
    EmbeddedServer hub = start("hub", LISTEN);
    RawClient client =
        servers.client(servers.start("default_js_domain { \"$G\": hub }", remote(hub, "")));
    servers.settle(client, servers.client(hub));
    assertEquals("hub", ask(client, "$JS.API.INFO", "").text("domain"));
  }

  @Test
  void shouldUseTheDefaultDomainWhileAnAccountHasNoJetStream() throws IOException {
    String config =
        """
        jetstream { domain: site, store_dir: '%s' }
        accounts { A { jetstream: %s, users: [{user: a, password: a}] } }
        no_auth_user: a, default_js_domain { A: hub }
        """;
    EmbeddedServer hub = start("hub", LISTEN);
    Path store = folder.resolve("site");
    EmbeddedServer leaf =
        servers.start(config.formatted(store, "disabled"), remote(hub, "account: A"));
    RawClient client = servers.client(leaf);
    servers.settle(client, servers.client(hub));
    assertEquals("hub", ask(client, "$JS.API.INFO", "").text("domain"));
    servers.reload(leaf, config.formatted(store, "enabled"), remote(hub, "account: A"));
    Await.until(
        "its own JetStream answers",
        () -> ask(client, "$JS.API.INFO", "").text("domain").equals("site"));
  }
}
