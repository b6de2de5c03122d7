package io.natrium.verify.contract;

import com.example.bridge.BridgePlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.junit.contract.LinkContract;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.tcp.TcpPlugin;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The shipped links keep the contract that other authors' links do. */
@Tag("slow")
class LinksContractTest {
  private static NatsServer.Builder server(String config) {
    return NatsServer.builder()
        .configText("host: 127.0.0.1, port: -1\n" + config)
        .plugin("tcp", new TcpPlugin())
        .pluginWhenConfigured("cluster", new ClusterPlugin())
        .pluginWhenConfigured("gateway", new GatewayPlugin())
        .pluginWhenConfigured("leafnode", new LeafNodePlugin())
        .pluginWhenConfigured("bridge", new BridgePlugin());
  }

  private static String address(NatsServer server, String kind) {
    return URI.create(server.ports().of(kind).get(0)).getAuthority();
  }

  @Nested
  class Routes extends LinkContract {
    @Override
    protected String pluginId() {
      return "cluster";
    }

    @Override
    protected NatsServer.Builder listening() {
      return server("cluster { name: c, listen: '127.0.0.1:-1' }");
    }

    @Override
    protected NatsServer.Builder dialing(NatsServer first) {
      return server(
          "cluster { name: c, listen: '127.0.0.1:-1', routes: ['nats://%s'] }"
              .formatted(address(first, "cluster")));
    }
  }

  @Nested
  class Gateways extends LinkContract {
    @Override
    protected String pluginId() {
      return "gateway";
    }

    @Override
    protected NatsServer.Builder listening() {
      return server("gateway { name: a, listen: '127.0.0.1:-1' }");
    }

    @Override
    protected NatsServer.Builder dialing(NatsServer first) {
      return server(
          "gateway { name: b, listen: '127.0.0.1:-1', gateways: [{ name: a, url: 'nats://%s' }] }"
              .formatted(address(first, "gateway")));
    }
  }

  @Nested
  class LeafNodes extends LinkContract {
    @Override
    protected String pluginId() {
      return "leafnode";
    }

    @Override
    protected NatsServer.Builder listening() {
      return server("leafnodes { listen: '127.0.0.1:-1' }");
    }

    @Override
    protected NatsServer.Builder dialing(NatsServer first) {
      return server(
          "leafnodes { remotes: [{ url: 'nats://%s' }] }".formatted(address(first, "leafnodes")));
    }
  }

  /**
   * The example's heads are shorter than those of routes, and have to carry the leaf's cluster too.
   */
  @Nested
  class LeafNodesBehindTheExampleBridge extends LinkContract {
    @AutoClose private NatsServer hub;

    @Override
    protected String pluginId() {
      return "leafnode";
    }

    @Override
    protected NatsServer.Builder listening() {
      return server("plugins { bridge { token: t, listen: '127.0.0.1:0' } }");
    }

    @Override
    protected NatsServer.Builder dialing(NatsServer first) {
      hub =
          server(
                  "leafnodes { listen: '127.0.0.1:-1' }, plugins { bridge { token: t, dial: '%s' } }"
                      .formatted(address(first, "bridge")))
              .build()
              .start();
      return server(
          "cluster { name: edge, listen: '127.0.0.1:-1' }, leafnodes { remotes: [{ url: 'nats://%s' }] }"
              .formatted(address(hub, "leafnodes")));
    }
  }
}
