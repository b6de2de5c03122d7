package io.natrium.verify.contract;

import io.natrium.gateway.GatewayPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.kernel.NatsServer;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class GatewayPluginContractTest extends LinkPluginContract {

  private static final String BLOCK = "listen: \"127.0.0.1:-1\", name: EAST";

  GatewayPluginContractTest() {
    super("gateway", GatewayPlugin.class, "gateway", BLOCK);
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(
            block(
                BLOCK
                    + ", gateways: [{name: B, urls: [\"nats://u:p@nats_1:7222\", \"[::1]:7222\"]}]")),
        ConfigCase.refused(
            block("port: -1"), "1:9: gateway has no name: give it the name of the cluster"),
        ConfigCase.refused(
            block("name: A"),
            "1:10: gateway \"A\" has no port specified (select -1 for random port)"),
        ConfigCase.refused(block("name: \"_\", port: -1"), "1:10: cluster name is reserved"),
        ConfigCase.refused(
            block(BLOCK + ", gateways: [{name: B}]"), "1:58: gateway \"B\" has no URL"),
        ConfigCase.refused(
            block(BLOCK + ", gateways: [{name: B, url: \"nats://u:p@host\"}]"),
            "1:58: gateway \"B\" has no URL\n1:67: error parsing gateway url [\"nats://[REDACTED]@host\"]: write nats://host:port"),
        ConfigCase.refused(
            block(BLOCK + ", authorization { token: t }"),
            "1:62: Gateway authorization does not support tokens"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of("", block("listen: \"127.0.0.1:-1\", name: WEST"));
  }

  /** A gateway of another cluster, which stays connected. */
  @Override
  protected void use(NatsServer server) throws Exception {
    connect(
        server,
        "CONNECT {\"gateway\":\"WEST\"}\r\nINFO {\"gateway\":\"WEST\"}\r\nRMSG $G orders 0\r\n\r\n");
  }
}
