package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.jwt.AccountClaims;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class AuthJwtPluginContractTest extends PluginContractTest {

  private static final String CONFIG =
      """
      trusted_keys: ODZ5AVYIURVZ2XUQMTY6YKZO62SLBGWBLL73RPRZMF537G756FDW762Z
      resolver: MEMORY
      """;

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("auth-jwt", JwtAuthPlugin.class)
        .libraryOf(WebClient.class)
        .libraries("bcprov-", "caffeine-")
        .libraryOf(AccountClaims.class)
        .write(folder(), "auth-jwt.jar");
  }

  @Override
  protected String configuration() {
    return CONFIG;
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("auth-basic", new BasicAuthPlugin()).withoutListener();
  }

  /** A client without a token is refused. */
  @Override
  protected void use(NatsServer server) throws IOException {
    try (InProcessConnection connection = server.connect()) {
      BufferedReader in = new BufferedReader(new InputStreamReader(connection.input(), US_ASCII));
      assertTrue(in.readLine().startsWith("INFO "));
      connection.output().write("CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(US_ASCII));
      assertEquals("-ERR 'Authorization Violation'", in.readLine());
    }
  }
}
