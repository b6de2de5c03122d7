package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Map;
import java.util.Set;

/**
 * Turns every number of a document into a metric, named after its path. Some texts become labels of
 * a metric that is always 1. Pure.
 */
final class FlatDocument {

  private static final Set<String> LEFT_OUT =
      Set.of(
          "leaf",
          "journal",
          "trusted_operators_claim",
          "cluster_tls_timeout",
          "cluster_cluster_port",
          "cluster_auth_timeout",
          "gateway_port",
          "gateway_auth_timeout",
          "gateway_tls_timeout",
          "gateway_connect_retries");

  private static final Set<String> TEXTS =
      Set.of(
          "server_id",
          "server_name",
          "version",
          "domain",
          "leader",
          "name",
          "start",
          "config_load_time");

  private static final Set<String> TIMES = Set.of("start", "config_load_time");

  private FlatDocument() {}

  /**
   * Adds the metrics of a document.
   *
   * @param name of the document, such as {@code varz}
   * @param server label value of every metric
   */
  static void add(Gauges gauges, String name, JsonObject document, String server) {
    add(gauges, name, "", document.members(), Labels.of("server_id", server));
  }

  private static void add(
      Gauges gauges, String document, String path, Map<?, ?> members, Labels labels) {
    members.forEach(
        (key, value) -> {
          String field = field(path, (String) key);
          if (LEFT_OUT.contains(field)) {
            return;
          }
          String metric = document + '_' + field;

          if (value instanceof Number number) {
            gauges.add(metric, labels, number.doubleValue());
          } else if (value instanceof Map<?, ?> below) {
            add(gauges, document, field, below, labels);
          } else if (value instanceof String text && TEXTS.contains(key)) {
            if (TIMES.contains(key)) {
              gauges.add(metric, labels, Times.millis(text));
            } else {
              gauges.add(metric, labels.add("value", text), 1);
            }
          }
        });
  }

  /** The path of a field, joined by single underscores. */
  private static String field(String path, String key) {
    StringBuilder field = new StringBuilder(path);
    boolean gap = true;
    for (int i = 0; i < key.length(); i++) {
      char c = key.charAt(i);
      boolean kept = c <= 'z' && Character.isLetterOrDigit(c);
      if (kept) {
        field.append(gap && !field.isEmpty() ? "_" : "").append(c);
      }
      gap = !kept;
    }
    return field.toString();
  }
}
