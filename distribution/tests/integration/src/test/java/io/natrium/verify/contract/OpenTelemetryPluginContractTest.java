package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.opentelemetry.OpenTelemetryPlugin;
import io.natrium.shared.http.WebClient;
import io.natrium.testkit.TestCollector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class OpenTelemetryPluginContractTest extends PluginContractTest {

  private static TestCollector collector;

  @BeforeAll
  static void open() throws IOException {
    collector = new TestCollector();
  }

  @AfterAll
  static void close() {
    collector.close();
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("opentelemetry", OpenTelemetryPlugin.class)
        .libraryOf(WebClient.class)
        .write(folder(), "opentelemetry.jar");
  }

  @Override
  protected String configuration() {
    return collector.config("");
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.refused(
            collector.config(" sampling: 101"),
            "2:2: sampling is a percentage from 0 to 100, such as \"10%\""),
        ConfigCase.refused(
            collector.config(" ca_file: ca.pem"), "2:2: ca_file needs an endpoint with https"),
        ConfigCase.refused(
            "plugins { opentelemetry {\n endpoint: \"localhost:4318\" } }",
            "2:2: endpoint is a URL without credentials, such as \"http://localhost:4318\""));
  }

  /** The connection stays open, and must not hold the plugin. */
  @Override
  protected void use(NatsServer server) throws IOException {
    InProcessConnection client = server.connect();
    client
        .output()
        .write(
            "CONNECT {\"headers\":true}\r\nHPUB a 32 32\r\nNATS/1.0\r\nNats-Trace-Dest: t\r\n\r\n\r\n"
                .getBytes(UTF_8));
    assertEquals("publish", collector.take(1).get(0).text("name"));
  }
}
