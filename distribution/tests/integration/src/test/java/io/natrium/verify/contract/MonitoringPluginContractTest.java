package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MonitoringPluginContractTest extends PluginContractTest {

  private static final String HTTP = "http: \"127.0.0.1:-1\"\n";

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("monitoring", MonitoringPlugin.class)
        .manifest("Plugin-Dependencies", "tcp")
        .libraries("prometheus-", "bcrypt-", "bytes-", "uplot-", "preact-")
        .write(folder(), "monitoring.jar");
  }

  @Override
  protected String configuration() {
    return HTTP;
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(HTTP + "http_base_path: nats"),
        ConfigCase.accepted("monitor_port: -1"),
        ConfigCase.accepted(HTTP + "monitoring { user: a, password: b, token: c, clients: false }"),
        ConfigCase.refused(
            HTTP + "monitoring { verify: true }",
            "\"verify\" of \"monitoring\" needs https_port in place of http_port"),
        ConfigCase.refused(
            HTTP + "monitoring { user: a }", "2:14: user and password belong together"),
        ConfigCase.refused("http_port: 70000", "1:0: port 70000 is out of range"),
        ConfigCase.refused("https_port: 1", "TLS cert and key required for HTTPS"),
        ConfigCase.refused("http: 1, https: 2", "can't specify both HTTP (1) and HTTPs (2) ports"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of("", "http_port: -1", HTTP + "http_base_path: other");
  }

  /** A connection that is kept alive, after metrics, whose library must not stay either. */
  @Override
  protected void use(NatsServer server) throws Exception {
    URI metrics = URI.create(server.ports().of("monitoring").get(0) + "/metrics");
    try (InputStream text = metrics.toURL().openStream()) {
      assertTrue(new String(text.readAllBytes(), UTF_8).contains("jvm_memory_used_bytes"));
    }
    URI page = URI.create(server.ports().of("monitoring").get(0) + "/healthz");
    HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection();
    assertEquals(200, connection.getResponseCode());
    assertEquals(
        "{\"status\":\"ok\"}", new String(connection.getInputStream().readAllBytes(), UTF_8));
  }
}
