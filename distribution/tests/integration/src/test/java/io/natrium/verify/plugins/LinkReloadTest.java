package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.junit.ReservedPorts;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reload that is requested over the link which it closes. */
@Tag("slow")
class LinkReloadTest {

  private static final String ACCOUNTS =
      "port: -1, accounts { SYS { users: [{user: s, password: s}] } }, system_account: SYS\n";

  private final int port = ReservedPorts.next();

  @Test
  void shouldAnswerOverARoute() throws Exception {
    reload(
        "cluster",
        ClusterPlugin::new,
        "cluster { name: c, listen: '127.0.0.1:%d' }",
        "cluster { name: c, listen: '127.0.0.1:-1', routes: ['nats://127.0.0.1:%d'] }");
  }

  @Test
  void shouldAnswerOverAGateway() throws Exception {
    reload(
        "gateway",
        GatewayPlugin::new,
        "gateway { name: a, listen: '127.0.0.1:%d' }",
        "gateway { name: b, listen: '127.0.0.1:-1', gateways: [{name: a, url: 'nats://127.0.0.1:%d'}] }");
  }

  @Test
  void shouldAnswerALeafNodeLongBeforeItsUsualReconnect() throws Exception {
    reload(
        "leafnode",
        LeafNodePlugin::new,
        "leafnodes { listen: '127.0.0.1:%d' }",
        "leafnodes { reconnect: '1h', remotes: [{url: 'nats://s:s@127.0.0.1:%d', account: SYS}] }");
  }

  private void reload(String id, Supplier<ServerPlugin> plugin, String listens, String dials)
      throws Exception {
    AtomicReference<String> serverId = new AtomicReference<>();
    try (EmbeddedServer first =
            EmbeddedServer.start(
                ACCOUNTS + listens.formatted(port),
                more ->
                    more.plugin(id, plugin.get())
                        .plugin("probe", context -> serverId.set(context.server().id())));
        EmbeddedServer second =
            EmbeddedServer.start(
                ACCOUNTS + dials.formatted(port), more -> more.plugin(id, plugin.get()));
        InternalClient near = first.server().client("SYS");
        InternalClient far = second.server().client("SYS")) {
      String subject = "$SYS.REQ.SERVER." + serverId.get() + ".PLUGIN.RELOAD";
      far.subscribe("back", null, message -> {});
      Await.until("both ways work", () -> far.hasInterest(subject) && near.hasInterest("back"));
      try (RawClient admin = new RawClient(second.server().connect())) {
        admin.send("CONNECT {\"verbose\":false,\"user\":\"s\",\"pass\":\"s\"}\r\nSUB new 1\r\n");
        admin.send("PUB " + subject + " new " + id.length() + "\r\n" + id + "\r\n");
        String line = admin.line();
        while (!line.startsWith("{")) {
          line = admin.line();
        }
        assertTrue(line.contains("\"plugin\":\"" + id), line);
      }
    }
  }
}
