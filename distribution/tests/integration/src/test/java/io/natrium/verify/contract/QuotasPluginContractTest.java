package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.quotas.QuotasPlugin;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jwt.Networks;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class QuotasPluginContractTest extends PluginContractTest {

  private static String limit(String fields) {
    return "plugins { quotas { limits: [{\n " + fields + " }] } }";
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("quotas", QuotasPlugin.class)
        .libraryOf(ApiPrefix.class)
        .libraryOf(Networks.class)
        .write(folder(), "quotas.jar");
  }

  @Override
  protected String configuration() {
    return limit("user: \"*\", bytes_per_second: 1");
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(
            limit("address: \"2001:db8::/32\", shared: true, bytes_per_second: 1MB")),
        ConfigCase.refused(
            limit("address: \"10.0.0.0/33\""),
            "2:2: \"10.0.0.0/33\" is not an address or a network such as 10.0.0.0/8"),
        ConfigCase.refused(
            limit("bytes_per_second: 0, user: a"),
            "2:2: bytes_per_second is at least 1; leave it out for no limit"),
        ConfigCase.refused(
            limit("stored_bytes: 1, user: a"),
            "2:2: a stream does not record who published; name the tenant's streams in streams"),
        ConfigCase.refused(limit("rate: 1, user: a"), "2:2: unknown field \"rate\""));
  }

  /** The connection stays open, and must not hold the plugin. */
  @Override
  protected void use(NatsServer server) throws IOException {
    InProcessConnection client = server.connect();
    client
        .output()
        .write(
            ("PUB a 999\r\n" + "x".repeat(999) + "\r\nPUB a 1\r\nx\r\nPING\r\n").getBytes(UTF_8));
    assertTrue(
        new BufferedReader(new InputStreamReader(client.input(), UTF_8))
            .lines()
            .takeWhile(line -> !line.equals("PONG"))
            .anyMatch(line -> line.contains("quota exceeded")));
  }
}
