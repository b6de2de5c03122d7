package io.natrium.monitoring.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Metrics have the names and labels of prometheus-nats-exporter. */
@Timeout(60)
class MetricsTest {

  private static final List<String> NAMES =
      List.of(
          "gnatsd_varz_in_msgs{server_id=\"",
          "gnatsd_varz_jetstream_config_max_memory{",
          "gnatsd_varz_server_name{",
          "gnatsd_varz_start{",
          "gnatsd_connz_num_connections{",
          "gnatsd_connz_pending_bytes{",
          "gnatsd_subsz_num_subscriptions{",
          "gnatsd_routez_num_routes{",
          "gnatsd_leafz_conn_nodes_total{",
          "gnatsd_healthz_status{",
          "gnatsd_healthz_js_enabled_only_status{",
          "gnatsd_healthz_js_server_only_status_value{",
          "gnatsd_accstatz_current_connections{",
          "jetstream_server_total_streams{",
          "jetstream_stream_total_messages{",
          "jetstream_consumer_num_pending{",
          "natrium_plugin_calls{",
          "natrium_loop_connections{",
          "jvm_memory_used_bytes{",
          "jvm_gc_collection_seconds_sum{",
          "natrium_journal_forces{",
          "gnatsd_subsz_max_fanout{",
          "jetstream_stream_source_lag{",
          "process_open_fds ",
          "process_cpu_seconds_total ");

  private static String scrape(EmbeddedServer server, String query, String accept)
      throws Exception {
    URI page = URI.create(server.server().ports().of("monitoring").get(0) + "/metrics" + query);
    HttpResponse<String> answer =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(page).header("Accept", accept).build(),
                HttpResponse.BodyHandlers.ofString());
    assertEquals(200, answer.statusCode(), answer::body);
    return answer.headers().firstValue("Content-Type").orElse("") + '\n' + answer.body();
  }

  @Test
  void shouldNameMetricsAsTheExporterDoes(@TempDir Path store) throws Exception {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1\nhttp: \"127.0.0.1:-1\"\njetstream { max_mem: 1MB, store_dir: '%s' }"
                    .formatted(store),
                builder ->
                    builder
                        .plugin("monitoring", new MonitoringPlugin())
                        .plugin("jetstream", new JetStreamPlugin()));
        RawClient client = server.connect()) {
      client.subscribe("answer", "1");
      request(client, "STREAM.CREATE.S", "{\"name\":\"S\",\"storage\":\"memory\"}");
      request(
          client,
          "CONSUMER.DURABLE.CREATE.S.C",
          "{\"stream_name\":\"S\",\"config\":"
              + "{\"durable_name\":\"C\",\"ack_policy\":\"explicit\"}}");
      request(
          client,
          "STREAM.CREATE.TWICE",
          "{'name':'TWICE','sources':[{'name':'S','filter_subject':'a'},{'name':'S','filter_subject':'b'}]}"
              .replace('\'', '"'));
      String protobuf = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily";
      assertTrue(scrape(server, "", protobuf).startsWith("text/plain"));
      String text = scrape(server, "", "text/plain");
      assertTrue(text.startsWith("text/plain; version=0.0.4"), text);
      NAMES.forEach(name -> assertTrue(text.contains('\n' + name), () -> name + " in " + text));
      assertTrue(
          text.contains(",consumer_name=\"C\"") || text.contains("consumer_name=\"C\""), text);
      String open = scrape(server, "?prefix=nats&jsz=none", "application/openmetrics-text");
      assertTrue(open.startsWith("application/openmetrics-text"), open);
      assertTrue(open.contains("\nnats_varz_in_msgs{") && open.endsWith("# EOF\n"), open);
      assertTrue(!open.contains("_stream_total_messages"), open);

      request(
          client,
          "STREAM.CREATE.FLEET",
          "{\"name\":\"FLEET\",\"storage\":\"memory\",\"max_consumers\":2000}");
      for (int i = 0; i <= 1024; i++) {
        request(
            client,
            "CONSUMER.CREATE.FLEET.D" + i,
            "{\"stream_name\":\"FLEET\",\"config\":{\"durable_name\":\"D" + i + "\"}}");
      }
      String bounded = scrape(server, "", "text/plain");
      assertTrue(
          bounded.contains("consumer_name=\"C\"") && !bounded.contains("consumer_name=\"D0\""));
      assertTrue(scrape(server, "?jsz=all", "text/plain").contains("consumer_name=\"D0\""));
    }
  }

  private static void request(RawClient client, String what, String body) throws Exception {
    client.send("PUB $JS.API." + what + " answer " + body.length() + "\r\n" + body + "\r\n");
    String answer = client.message().text();
    assertTrue(!answer.contains("\"error\""), answer);
  }
}
