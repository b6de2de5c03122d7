package io.natrium.monitoring;

import static io.natrium.monitoring.Parameter.flag;
import static io.natrium.monitoring.Parameter.id;
import static io.natrium.monitoring.Parameter.number;
import static io.natrium.monitoring.Parameter.state;
import static io.natrium.monitoring.Parameter.subscriptions;
import static io.natrium.monitoring.Parameter.text;

import io.natrium.spi.monitor.MonitorRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parameters of the pages whose documents name their options otherwise, or have types. Pure.
 */
final class Parameters {

  private static final Map<String, List<Parameter>> BY_PAGE =
      Map.ofEntries(
          Map.entry("varz", List.of()),
          Map.entry(
              "metrics",
              List.of(text("prefix"), text("jsz"), flag("connz_detailed"), flag("accountz"))),
          Map.entry(
              "connz",
              List.of(
                  text("sort"),
                  flag("auth"),
                  subscriptions(),
                  number("offset"),
                  number("limit"),
                  id("cid"),
                  state(),
                  text("user"),
                  text("acc"),
                  text("mqtt_client"))),
          Map.entry("routez", List.of(subscriptions())),
          Map.entry(
              "gatewayz",
              List.of(
                  subscriptions(),
                  flag("accs", "accounts"),
                  text("gw_name", "name"),
                  text("acc_name", "account_name"))),
          Map.entry("leafz", List.of(flag("subs", "subscriptions"), text("acc", "account"))),
          Map.entry(
              "subsz",
              List.of(
                  flag("subs", "subscriptions"),
                  number("offset"),
                  number("limit"),
                  text("test"),
                  text("acc", "account"))),
          Map.entry("accountz", List.of(text("acc", "account"))),
          Map.entry("accstatz", List.of(flag("unused", "include_unused"))),
          Map.entry(
              "jsz",
              List.of(
                  flag("accounts"),
                  flag("streams"),
                  flag("consumers", "consumer"),
                  flag("direct-consumers", "direct_consumer"),
                  flag("config"),
                  number("max_consumers"),
                  number("offset"),
                  number("limit"),
                  flag("leader-only", "leader_only"),
                  flag("raft"),
                  flag("stream-leader-only", "stream_leader_only"),
                  text("acc", "account"))),
          Map.entry(
              "healthz",
              List.of(
                  flag("js-enabled"),
                  flag("js-enabled-only"),
                  flag("js-server-only"),
                  flag("js-meta-only"),
                  flag("leaf-remotes-connected"),
                  flag("operators-valid"),
                  flag("details"),
                  flag("consumers"),
                  flag("archives"),
                  flag("disk"),
                  text("account"),
                  text("stream"),
                  text("consumer"))),
          Map.entry("ipqueuesz", List.of(flag("all"), text("queues", "filter"))),
          Map.entry("raftz", List.of(text("acc", "account"), text("group"))));

  private Parameters() {}

  /**
   * Turns the query of a page into a request for its document.
   *
   * @throws io.natrium.spi.json.JsonException if a value is wrong
   */
  static MonitorRequest read(String page, Map<String, String> query) {
    Map<String, Object> options = new HashMap<>();
    List<Parameter> parameters = BY_PAGE.get(page);
    if (parameters == null) {
      options.putAll(query); // of a plugin's document, which knows its types
    } else {
      parameters.forEach(parameter -> parameter.read(query, options));
    }
    return new MonitorRequest(options);
  }
}
