package io.natrium.verify.contract;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.kernel.NatsServer;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClusterPluginContractTest extends LinkPluginContract {

  private static final String BLOCK = "listen: \"127.0.0.1:-1\", name: EAST";

  ClusterPluginContractTest() {
    super("cluster", ClusterPlugin.class, "cluster", BLOCK);
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(block(BLOCK)),
        ConfigCase.refused(block("port: 70000"), "1:10: port 70000 is out of range"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of("", block("listen: \"127.0.0.1:1\", name: EAST"));
  }

  /** A route whose other end is subscribed, and stays connected. */
  @Override
  protected void use(NatsServer server) throws Exception {
    connect(
        server,
        "CONNECT {\"cluster\":\"EAST\"}\r\nINFO {\"server_id\":\"NOTHER\"}\r\nRS+ $G orders\r\n");
  }
}
