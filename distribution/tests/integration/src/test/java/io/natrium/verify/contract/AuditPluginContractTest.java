package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.audit.AuditPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.shared.jetstream.ApiPrefix;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class AuditPluginContractTest extends PluginContractTest {

  private static String audit(String fields) {
    return "accounts { SECURITY {} }, plugins { audit {\n " + fields + " } }";
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("audit", AuditPlugin.class)
        .libraryOf(ApiPrefix.class)
        .write(folder(), "audit.jar");
  }

  @Override
  protected String configuration() {
    return audit("account: SECURITY");
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(audit("account: SECURITY, events: [changes, reads], max_age: \"0s\"")),
        ConfigCase.refused(
            audit("account: \"$G\""),
            "2:2: audit needs an account of its own, which has JetStream and no tenants"),
        ConfigCase.refused(
            audit("events: [all], account: SECURITY"),
            "2:2: events are changes, logins, refusals and reads"),
        ConfigCase.refused(
            audit("replicas: 0, account: SECURITY"), "2:2: replicas is between 1 and 5"),
        ConfigCase.refused(
            audit("stream: \"a.b\", account: SECURITY"),
            "2:2: stream is a name of up to 64 letters, digits, - and _"));
  }

  /** The connection stays open, and must not hold the plugin. */
  @Override
  protected void use(NatsServer server) throws IOException {
    InProcessConnection client = server.connect();
    client
        .output()
        .write("CONNECT {}\r\nPUB $JS.API.DIRECT.GET.S 0\r\n\r\nPING\r\n".getBytes(UTF_8));
    assertTrue(
        new BufferedReader(new InputStreamReader(client.input(), UTF_8))
            .lines()
            .anyMatch("PONG"::equals));
  }
}
