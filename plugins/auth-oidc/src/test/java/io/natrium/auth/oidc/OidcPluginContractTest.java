package io.natrium.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.nimbusds.jwt.SignedJWT;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.shared.http.WebClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class OidcPluginContractTest extends PluginContractTest {

  private static final String REQUIRED = "audience: a, algorithms: [RS256], rules: [{}]";
  private static final String ALGORITHMS =
      "algorithms must list one or more of only these:"
          + " [RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384, ES512]";
  private static final String NO_TEMPLATE =
      " is not a template; write a claim as {{name}}, no blanks";

  private static Provider provider;

  @BeforeAll
  static void open() {
    provider = new Provider();
  }

  @AfterAll
  static void close() {
    provider.close();
  }

  private static String block(String issuers) {
    return "plugins { auth-oidc { issuers: [" + issuers + "] } }";
  }

  private static ConfigCase refused(String before, String fault, String message) {
    return ConfigCase.refused(block("{ " + before + "\n" + fault + " }"), message);
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("auth-oidc", OidcPlugin.class)
        .libraryOf(WebClient.class)
        .libraryOf(SignedJWT.class)
        .write(folder(), "auth-oidc.jar");
  }

  @Override
  protected String configuration() {
    return block(provider.entry("", "{}"));
  }

  @Override
  protected List<ConfigCase> configurations() {
    String good = "issuer: \"https://localhost\", audience: a, ";
    String ruled = good + "algorithms: [RS256], rules: [{";
    return List.of(
        ConfigCase.refused(
            block(""), "1:22: issuers needs at least one entry, as in issuers: [{ ... }]"),
        refused(good, "rules: [{}]", "1:33: " + ALGORITHMS),
        refused(good, "algorithms: [HS256], rules: [{}]", "2:1: " + ALGORITHMS),
        refused(
            good,
            "algorithms: [RS256]",
            "1:33: rules needs at least one entry, as in rules: [{ ... }]"),
        refused(
            "issuer: a, jwks_url: \"https://localhost\"",
            "algorithms: [RS256], rules: [{}]",
            "1:33: audience is required: a value of the claim aud, or a list"),
        refused(
            REQUIRED,
            "issuer: own",
            "2:1: issuer is not an https URL, so discovery_url, jwks_url or key_file is required"),
        refused(
            REQUIRED,
            "issuer: \"http://id.invalid\"",
            "2:1: issuer needs https, since whoever can alter the keys can log in; see allow_http"),
        refused(
            REQUIRED,
            "issuer: a, jwks_url: \"https://localhost\", key_file: k",
            "2:1: write only one of discovery_url, jwks_url and key_file"),
        refused(ruled, "user: \"{{sub}\" }]", "2:1: \"{{sub}\"" + NO_TEMPLATE),
        refused(ruled, "permissions { publish: \"a.{sub}\" } }]", "2:1: \"a.{sub}\"" + NO_TEMPLATE),
        refused(
            ruled,
            "match { a { b: c } } }]",
            "2:9: match needs a text, an integer, a boolean or a list of them for \"a\";"
                + " write a nested claim as \"outer.inner\""),
        refused(
            ruled,
            "allowed_connection_types: [MQTT, TCP] }]",
            "2:1: allowed_connection_types must list one or more of only these:"
                + " [STANDARD, WEBSOCKET, LEAFNODE, LEAFNODE_WS, MQTT, MQTT_WS, IN_PROCESS]"),
        refused(ruled, "acount: A }]", "2:1: unknown field \"acount\""));
  }

  @Override
  protected void use(NatsServer server) throws IOException {
    // The first fetch from a cold mock can outlast a login, which is then closed without an answer.
    String answer = null;
    for (int attempt = 0; answer == null && attempt < 10; attempt++) {
      answer = login(server);
    }
    assertEquals("PONG", answer);
  }

  private static String login(NatsServer server) throws IOException {
    InProcessConnection client = server.connect();
    String connect = "CONNECT {\"verbose\":false,\"auth_token\":\"%s\"}\r\nPING\r\n";
    client.output().write(connect.formatted(provider.token("u1", Map.of())).getBytes(UTF_8));
    BufferedReader in = new BufferedReader(new InputStreamReader(client.input(), UTF_8));
    in.readLine();
    return in.readLine();
  }
}
