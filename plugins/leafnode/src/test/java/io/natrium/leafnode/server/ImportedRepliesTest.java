package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Answers of an imported service whose inbox is at another server than the request. */
@Timeout(120)
@Tag("slow")
class ImportedRepliesTest {

  private static final String ACCOUNTS =
      """
      accounts {
        A { users: [{user: a, password: a}], imports: [{service: {account: B, subject: price}}] }
        B { users: [{user: b, password: b}], exports: [{service: price}] }
      }
      cluster { name: C, listen: "127.0.0.1:-1", %s }
      """;

  @RegisterExtension final Servers servers = new Servers();

  private RawClient client(EmbeddedServer server, String user) throws IOException {
    RawClient client = servers.keep(server.open());
    client.handshake("{\"verbose\":false,\"user\":\"%s\",\"pass\":\"%1$s\"}".formatted(user));
    return client;
  }

  private EmbeddedServer second(EmbeddedServer first, String leafnodes) throws IOException {
    String routes = "routes: [\"nats://127.0.0.1:%d\"]".formatted(Servers.port(first, "cluster"));
    return servers.start(ACCOUNTS.formatted(routes), leafnodes);
  }

  @Test
  void shouldGoBackOverTheRouteThatBroughtThem() throws IOException {
    EmbeddedServer first = servers.start(ACCOUNTS.formatted(""), LISTEN);
    assertAnswered(first, second(first, LISTEN), client(first, "b"));
  }

  @Test
  void shouldCrossTheClusterOfALeafNodeWhoseHubHasTheService() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    String remote = Servers.remote(hub, "account: B");
    EmbeddedServer first = servers.start(ACCOUNTS.formatted(""), "");
    assertAnswered(first, second(first, remote), servers.client(hub));
  }

  private void assertAnswered(EmbeddedServer ofInbox, EmbeddedServer ofRequest, RawClient service)
      throws IOException {
    RawClient waiter = client(ofInbox, "a");
    RawClient asker = client(ofRequest, "a");
    RawClient bystander = client(ofRequest, "b");
    waiter.subscribe("inbox", "1");
    service.subscribe("price", "1");
    servers.settle(asker, waiter);
    servers.settle(bystander, service);
    asker.send("PUB price inbox 0\r\n\r\n");
    service.publish(service.message().reply(), "7");
    assertEquals("7", waiter.message().text());
    assertEquals(List.<Frame>of(), servers.settle(asker, waiter));
  }
}
