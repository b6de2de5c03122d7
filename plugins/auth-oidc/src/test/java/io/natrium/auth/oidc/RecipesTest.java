package io.natrium.auth.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.natrium.auth.oidc.OidcServer.Client;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the manual's recipes with tokens in the forms of their providers. */
@Timeout(120)
@Tag("slow")
class RecipesTest {

  private static final Path MANUAL = Path.of("../../distribution/docs/operations");

  private final Provider metadata = new Provider();
  private final Provider keys = new Provider();
  private OidcServer server;
  private String issuer;
  @TempDir private Path folder;

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
    metadata.close();
    keys.close();
  }

  private static String recipe(String page, String heading) throws IOException {
    Matcher block =
        Pattern.compile("(?s)## " + heading + "\n.*?```(?:conf|text)\n(.*?)```")
            .matcher(Files.readString(MANUAL.resolve(page)));
    assertTrue(block.find(), heading);
    return block.group(1);
  }

  /** Starts a recipe whose issuer has moved to the mock, and whose keys are at another port. */
  private void start(String heading, String writtenIssuer) throws IOException {
    issuer = writtenIssuer.replace("https:/", metadata.issuer());
    metadata.fault =
        Provider.answer(
            200,
            JSONObjectUtils.toJSONString(
                Map.of("issuer", issuer, "jwks_uri", keys.issuer() + "/jwks")));
    start(recipe("oidc-providers.md", heading).replace("https:/", metadata.issuer()));
  }

  private void start(String configuration) throws IOException {
    assertFalse(configuration.contains("https:"), "it would reach a real provider");
    server = new OidcServer(folder, "authorization { timeout: 50 }\n" + configuration);
  }

  private String token(String type, String claims) throws Exception {
    return token(Provider.FIRST, type, claims);
  }

  /** Signs the members of a JSON object, written with single quotes. */
  private String token(RSAKey key, String type, String claims) throws Exception {
    JWTClaimsSet own = JWTClaimsSet.parse('{' + claims.replace('\'', '"') + '}');
    return LoginTest.sign(
        new JWSHeader.Builder(JWSAlgorithm.RS256)
            .keyID(key.getKeyID())
            .type(type.isEmpty() ? null : new JOSEObjectType(type))
            .build(),
        new JWTClaimsSet.Builder(own)
            .issuer(issuer)
            .claim("exp", Instant.now().getEpochSecond() + 3600)
            .build(),
        new RSASSASigner(key));
  }

  private void assertWorks(String token, String subject, String inbox) throws IOException {
    assertEquals("APP", server.grant(token).account());
    try (Client client = server.withToken(token)) {
      assertEquals("PONG", client.next());
      assertEquals(
          "PONG", client.send("SUB " + inbox + ".* 1\r\nPUB " + subject + " 0\r\n\r\nPING").next());
      assertTrue(client.send("SUB _INBOX.> 2").next().contains("Permissions Violation"));
    }
  }

  private void assertRefused(String reason, String token) throws IOException {
    String found = server.refusal(token);
    assertTrue(found.contains(reason), found);
  }

  @Test
  void shouldAdmitTheAccessTokensOfCognito() throws Exception {
    start("Amazon Cognito", "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_Example");
    String claims =
        "'sub':'s1','token_use':'access','version':2,'scope':'orders/read orders/write',";
    assertWorks(token("", claims + "'client_id':'1example23456789'"), "orders.new", "_INBOX_s1");
    assertRefused("audience", token("", claims + "'client_id':'other'"));
  }

  @Test
  void shouldAdmitTheJwtSvidsOfATrustDomain() throws Exception {
    Path bundle = folder.resolve("bundle.json");
    JWKSet set =
        new JWKSet(
            List.of(
                new RSAKey.Builder(Provider.FIRST).keyUse(new KeyUse("jwt-svid")).build(),
                new RSAKey.Builder(Provider.SECOND).keyUse(new KeyUse("x509-svid")).build()),
            Map.of("spiffe_sequence", 1));
    Files.writeString(bundle, set.toString());
    start(
        recipe("oidc-providers.md", "SPIFFE")
            .replace("\"/run/spire/bundle.json\"", "'" + bundle + "'"));
    String claims = "'aud':['nats'],'sub':'spiffe://example.org/shop/orders'";
    assertWorks(token("JOSE", claims), "orders.new", "_INBOX_spiffe://example%2Eorg/shop/orders");
    assertRefused("not configured", token("JWT", claims.replace(".org", ".org.test")));
    assertRefused("is unknown", token(Provider.SECOND, "JWT", claims));
  }

  @Test
  void shouldAdmitTheIdTokensOfGoogle() throws Exception {
    start("Google", "https://accounts.google.com");
    String claims =
        "'aud':'nats.example.com','azp':'1071','sub':'1071','email_verified':true,"
            + "'email':'orders@shop.iam.gserviceaccount.com'";
    assertWorks(token("JWT", claims), "orders.new", "_INBOX_1071");
    assertRefused("no rule", token("JWT", claims.replace("@shop", "@other")));
  }

  @Test
  void shouldSendNoBearerTokenToTheOtherAddress() throws Exception {
    start("Google", "https://accounts.google.com");
    Path secret = Files.writeString(folder.resolve("token"), "secret");
    server.reload(
        "",
        "{ issuer: '%s', discovery_url: '%s', bearer_token_file: '%s', audience: a, algorithms: [RS256], rules: [{}] }"
            .formatted(issuer, metadata.issuer(), secret));
    assertTrue(server.unavailability(token("JWT", "'aud':'a'")).contains("write that as jwks_url"));
  }

  @Test
  void shouldAdmitTheUsersAndApplicationsOfEntraId() throws Exception {
    start(
        "Microsoft Entra ID",
        "https://login.microsoftonline.com/aaaabbbb-0000-cccc-1111-dddd2222eeee/v2.0");
    String claims =
        "'aud':'00001111-aaaa-2222-bbbb-3333cccc4444','ver':'2.0','oid':'o1','sub':'_s',"
            + "'_claim_names':{'groups':'src1'},";
    assertWorks(
        token("JWT", claims + "'scp':'Orders.Read Orders.Write'"), "orders.new", "_INBOX_o1");
    assertWorks(token("JWT", claims + "'roles':['Orders.Write.All']"), "orders.new", "_INBOX_o1");
    assertRefused("no rule", token("JWT", claims + "'scp':'Orders.Read'"));
  }

  @Test
  void shouldAdmitTheAccessTokensOfOkta() throws Exception {
    start("Okta", "https://example.okta.com/oauth2/default");
    String claims = "'ver':1,'aud':'api://default','cid':'c1','uid':'u1','sub':'a.b@example.com',";
    assertWorks(
        token("", claims + "'scp':['openid','orders:write']"),
        "orders.new",
        "_INBOX_a%2Eb@example%2Ecom");
    assertRefused("no rule", token("", claims + "'scp':['openid']"));
  }

  @Test
  void shouldGiveEachNamespaceOfKubernetesItsOwnInbox() throws Exception {
    issuer = "kubernetes";
    start(
        recipe("oidc.md", "Kubernetes")
            .replaceAll("issuer: .*", "issuer: " + issuer)
            .replaceAll("(ca|bearer_token)_file: .*", "")
            .replace("https://kubernetes.default.svc/openid/v1", keys.issuer()));
    String claims =
        "'aud':['nats'],'sub':'system:serviceaccount:shop:a','kubernetes.io':{'namespace':'shop'}";
    assertWorks(token("", claims), "shop.new", "_INBOX_shop");
    assertRefused("no rule", token("", claims.replace("shop", "other")));
  }

  @ParameterizedTest
  @CsvSource({
    "https://accounts.google.com, user: anybody, true",
    "accounts.google.com, match { email_verified: true }, true",
    "https://accounts.google.com, match { hd: example.com }, false",
    "https://accounts.google.com, allow_anyone: true, false",
    "https://token.actions.githubusercontent.com, match { ref: main }, true",
    "https://token.actions.githubusercontent.com, match { repository: shop }, false",
    "https://gitlab.com/, user: anybody, true",
    "https://id.example.com, user: anybody, false"
  })
  void shouldRefuseARuleThatAdmitsEverybody(String name, String rule, boolean isRefused) {
    String configuration =
        """
        plugins { auth-oidc { issuers: [{
          issuer: "%s", jwks_url: "%s/jwks", audience: nats, algorithms: [RS256], rules: [{ %s }]
        }] } }
        """
            .formatted(name, keys.issuer(), rule);

    NatsServer.Builder tested =
        NatsServer.builder()
            .configText(configuration)
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-oidc", new OidcPlugin());

    if (isRefused) {
      String message = assertThrows(RuntimeException.class, tested::test).getMessage();
      assertTrue(message.contains("anybody can get a token"), message);
    } else {
      assertEquals(List.of(), tested.test().advice());
    }
  }
}
