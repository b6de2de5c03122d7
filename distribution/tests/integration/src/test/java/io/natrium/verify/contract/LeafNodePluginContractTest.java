package io.natrium.verify.contract;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class LeafNodePluginContractTest extends LinkPluginContract {

  private static final String LISTEN = "listen: \"127.0.0.1:-1\", authorization { timeout: 30 }";

  LeafNodePluginContractTest() {
    super(
        "leafnode",
        LeafNodePlugin.class,
        "leafnodes",
        LISTEN + ", remotes: [{ url: \"127.0.0.1:1\" }]");
  }

  private String remote(String fields) {
    return block("remotes: [{ url: hub_1, " + fields + " }]");
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(
            remote("disabled: true, deny_exports: \"a.{{account-hash-leaf-remote()}}\"")),
        ConfigCase.refused(
            remote("deny_exports: \"a.{{account-hash-import()}}\""),
            "1:36: invalid deny_exports: invalid mapping destination: function is not available in this"
                + " context in {{account-hash-import()}}"),
        ConfigCase.refused(
            remote("account: NOBODY"),
            "1:36: there is no account \"NOBODY\"; add it to \"accounts\" or name another one"),
        ConfigCase.refused(
            remote("nkey: SUWRONG"),
            "1:36: Remote leafnode nkey is not a valid seed: that of a user begins with SU"),
        ConfigCase.refused(
            remote("proxy { username: u }"),
            "1:36: proxy URL must be specified when other proxy options are set"),
        ConfigCase.refused(
            block("remotes: [{ url: a }, { url: a }]"),
            "1:35: duplicate remote for account \"$G\" (urls=[\"nats-leaf://a:7422\"])"),
        ConfigCase.refused(
            block("remotes: [{ url: \"a:70000\" }]"),
            "1:24: error parsing leafnode url: the port is out of range"),
        ConfigCase.refused(
            block("remotes: [{ urls: [a, \"ws://b\"] }]"),
            "1:24: remote leaf node configuration cannot have a mix of websocket and non-websocket urls"),
        ConfigCase.refused(
            block("authorization { user: a, users: [{ user: b }] }"),
            "1:37: can not have a single user/pass and a users array"),
        ConfigCase.refused(
            block("min_version: \"2.7.0\""), "1:12: the minimum version should be at least 2.8.0"),
        ConfigCase.refused(
            "default_js_domain { NOBODY: hub }",
            "1:0: `default_js_domain` references non existing account \"NOBODY\""));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of("", block(LISTEN + ", isolate: true"));
  }

  /** A leaf node that is subscribed, has published, and stays connected. */
  @Override
  protected void use(NatsServer server) throws Exception {
    connect(server, "CONNECT {}\r\nLS+ orders\r\nLMSG orders 0\r\n\r\n");
  }
}
