package io.natrium.shared.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
class WebClientTest {
  private static final String PASSWORD = "changeit";

  private static HttpServer plain;
  private static HttpsServer secure;
  private static SSLContext context;
  private static String caFile;

  private final Map<String, String> environment = new HashMap<>();
  private ProxyOption option = ProxyOption.jvm();
  private Optional<Authorities> authorities = Optional.empty();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    System.setProperty("jdk.http.auth.tunneling.disabledSchemes", ""); // as the launcher does
    KeyStore store = selfSigned(folder);
    String pem = Base64.getMimeEncoder().encodeToString(store.getCertificate("mykey").getEncoded());
    caFile =
        Files.writeString(
                folder.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n" + pem + "\n-----END CERTIFICATE-----\n")
            .toString();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), ownCa().orElseThrow().trustManagers(), null);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    plain = HttpServer.create(any, 0);
    secure = HttpsServer.create(any, 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    for (HttpServer server : List.of(plain, secure)) {
      server.createContext("/", WebClientTest::respond);
      server.start();
    }
  }

  private static KeyStore selfSigned(Path folder) throws Exception {
    String arguments =
        "-genkeypair -keyalg EC -dname CN=test -ext san=dns:site.test,ip:127.0.0.1"
            + " -keystore keys.p12 -storepass "
            + PASSWORD;
    List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
    command.add(0, System.getProperty("java.home") + "/bin/keytool");
    assertEquals(0, new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
    return KeyStore.getInstance(folder.resolve("keys.p12").toFile(), PASSWORD.toCharArray());
  }

  private static Optional<Authorities> ownCa() throws IOException {
    return Authorities.ofFile(caFile, warning -> {});
  }

  /** Redirects to the query, if any, and lists the headers with credentials. */
  private static void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      String query = exchange.getRequestURI().getQuery();
      int status = exchange.getRequestURI().getPath().equals("/private") ? 401 : 200;
      if (query != null) {
        exchange.getResponseHeaders().set("Location", query);
        status = 302;
      }
      byte[] body =
          Stream.of("Authorization", "Proxy-Authorization")
              .filter(exchange.getRequestHeaders()::containsKey)
              .toList()
              .toString()
              .getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @AfterAll
  static void stop() {
    plain.stop(0);
    secure.stop(0);
  }

  private static String url(HttpServer server) {
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort()
        + "/";
  }

  private static WebRequest request(String method, String url) throws IOException {
    return new WebRequest(method, URI.create(url).toURL(), 20_000);
  }

  private String get(String url) throws IOException {
    return send(request("GET", url));
  }

  private String send(WebRequest request) {
    Exchange exchange =
        new WebClient(option, ClientTls.trusting(authorities), environment).exchange(request);
    try (exchange) {
      return exchange.send() + " " + new String(exchange.body(100), UTF_8);
    } catch (IOException e) {
      return e.getMessage() + exchange.proxyNote();
    }
  }

  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void tunnelsWithCredentialsThatTheServerNeverSees() throws IOException {
    try (TestProxy proxy = new TestProxy(secure.getAddress().getPort(), "me:p@ss:ö")) {
      option = ProxyOption.parse("http://me:p%40ss:ö@127.0.0.1:" + proxy.port());
      authorities = ownCa();
      assertEquals("200 []", send(request("PUT", "https://site.test/").body(new byte[200_000])));
      assertHas(proxy.heads.get(0), "CONNECT site.test:443");
      assertHas(get("https://other.test/"), "No subject alternative DNS name");
    }
  }

  @Test
  void triesAWrongPasswordOnce() throws IOException {
    try (TestProxy proxy = new TestProxy(secure.getAddress().getPort(), "me:right")) {
      option = ProxyOption.parse("http://me:wrong@127.0.0.1:" + proxy.port());
      assertHas(get("https://site.test/"), "status 407; check the user and password");
      assertEquals(1, proxy.heads.stream().filter(head -> head.contains("Basic")).count());
      assertFalse(option.toString().contains("wrong"));
    }
  }

  @Test
  void usesTheVariablesOnRequest() throws IOException {
    try (TestProxy proxy = new TestProxy(plain.getAddress().getPort(), "a:b")) {
      environment.put("http_proxy", "a:b@127.0.0.1:" + proxy.port());
      option = ProxyOption.parse("environment");
      assertHas(get("http://site.test/"), "200 ");
      assertEquals("200 []", get(url(plain)));
      assertEquals(1, proxy.heads.size());
    }
  }

  @Test
  void leavesOnlyTheDefaultsToTheJvm() throws IOException {
    ProxySelector former = ProxySelector.getDefault();
    try (TestProxy proxy = new TestProxy(plain.getAddress().getPort(), "")) {
      ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", proxy.port())));
      List<Integer> proxied = new ArrayList<>();
      for (ProxyOption each :
          List.of(
              ProxyOption.parse("none"),
              ProxyOption.parse("environment"),
              ProxyOption.jvm(),
              ProxyOption.environmentThenJvm())) {
        option = each;
        assertEquals("200 []", get(url(plain)));
        proxied.add(proxy.heads.size());
      }
      assertEquals(List.of(0, 0, 1, 2), proxied);
    } finally {
      ProxySelector.setDefault(former);
    }
  }

  @Test
  void namesUnusedVariablesWithoutTheirValues() throws IOException {
    assertFalse(get(url(secure)).contains("not used"));
    environment.put("HTTPS_PROXY", "http://me:secret@proxy.test");
    String failure = get(url(secure));
    assertHas(failure, "HTTPS_PROXY is set but not used; set \"proxy: environment\"");
    assertFalse(failure.contains("secret"), failure);
    option = ProxyOption.parse("environment");
    assertHas(get(url(secure)), "loopback addresses are exempt");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "secret",
        "https://a:secret@p",
        "socks5://a:secret@p",
        "http://a:secret%zz@p",
        "http://a:1/secret@p",
        "http://a:secret/@p",
        "http://p/secret.pac"
      })
  void refusesWithoutQuoting(String value) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> ProxyOption.parse(value)).toString();
    assertFalse(message.contains("secret"), message);
  }

  @Test
  void trustsTheEnvironmentOnlyWithoutCaFile() throws IOException {
    assertHas(get(url(secure)), "PKIX");
    environment.put("SSL_CERT_FILE", caFile);
    assertEquals("200 []", get(url(secure)));
    authorities = Optional.of(new Authorities(List.of()));
    assertHas(get(url(secure)), "trustAnchors");
  }

  @Test
  void keepsTheTrustOfAnEmbeddingApplication(@TempDir Path folder) throws Exception {
    String other =
        Base64.getMimeEncoder()
            .encodeToString(selfSigned(folder).getCertificate("mykey").getEncoded());
    Files.writeString(
        folder.resolve("other.pem"),
        "-----BEGIN CERTIFICATE-----\n" + other + "\n-----END CERTIFICATE-----\n");
    environment.put("SSL_CERT_DIR", folder.toString());
    SSLSocketFactory former = HttpsURLConnection.getDefaultSSLSocketFactory();
    HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
    try {
      assertEquals("200 []", get(url(secure)));
    } finally {
      HttpsURLConnection.setDefaultSSLSocketFactory(former);
    }
  }

  @Test
  void keepsALoginAtItsOrigin() throws IOException {
    authorities = ownCa();
    assertEquals("302 [Authorization]", redirected("/next", WebRequest.Redirects.NEVER));
    assertEquals("200 [Authorization]", redirected("/next", WebRequest.Redirects.SAME_SCHEME));
    assertEquals("302 [Authorization]", redirected(url(secure), WebRequest.Redirects.SAME_SCHEME));
    assertEquals("200 []", redirected(url(secure), WebRequest.Redirects.ANY));
  }

  private String redirected(String to, WebRequest.Redirects redirects) throws IOException {
    return send(request("GET", url(plain) + "?" + to).login("a:b").following(redirects));
  }

  @Test
  void returnsTheStatusOfAnUnauthorizedUpload() throws IOException {
    assertHas(send(request("POST", url(plain) + "private").body(new byte[1])), "401 ");
  }
}
