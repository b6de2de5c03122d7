package io.natrium.monitoring.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.testkit.EmbeddedServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The page at the root, its connection as a client, and the login before all of it. */
@Timeout(60)
@Tag("slow")
class DashboardTest {

  private static final String TOKEN = "Bearer guest";
  private static final Pattern FILE = Pattern.compile("(?:src|href)=\"(dashboard/[^\"]+)\"");
  private static final Pattern MODULE = Pattern.compile("from '\\./([^']+)'");

  private static final EmbeddedServer SERVER =
      EmbeddedServer.start(
          "port: -1\nhttp: \"127.0.0.1:-1\"\n"
              + "monitoring { user: ops, password: "
              + "\"$2a$04$oEQKlFZAyUTkGVAjbADY3e01exfkmdb8zv6.3tBvGxQCtcU09fSAa\", token: guest }\n"
              + "authorization { timeout: 30, users: [{user: app, password: pw},\n"
              + "{user: web, password: pw, allowed_connection_types: [WEBSOCKET]}] }\n",
          builder -> builder.plugin("monitoring", new MonitoringPlugin()));

  private final URI url = URI.create(SERVER.server().ports().of("monitoring").get(0) + "/");
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  private HttpResponse<String> get(String path, String authorization) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve(path)).header("Authorization", authorization).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void shouldHoldAllThatThePageLoads() throws Exception {
    String page = get("", TOKEN).body();
    assertTrue(page.contains("<a href=\"varz\">"), page);
    String[] files =
        FILE.matcher(page).results().map(found -> found.group(1)).toArray(String[]::new);
    assertTrue(files.length >= 6, page);
    for (String file : files) {
      assertFile(file);
    }
    String script = get("dashboard/app.js", TOKEN).body();
    for (MatchResult module : MODULE.matcher(script).results().toList()) {
      assertFile("dashboard/" + module.group(1));
    }
    assertEquals(404, get("dashboard/Dashboard.class", TOKEN).statusCode());
    assertEquals(404, get("dashboard/..%2Fplugin.js", TOKEN).statusCode());
  }

  private void assertFile(String path) throws Exception {
    HttpResponse<String> file = get(path, TOKEN);
    assertEquals(200, file.statusCode(), path);
    assertTrue(
        file.headers().firstValue("Content-Security-Policy").orElse("").contains("'self'"), path);
  }

  @Test
  void shouldAskWhoReads() throws Exception {
    String ops = Base64.getEncoder().encodeToString("ops:secret".getBytes(StandardCharsets.UTF_8));
    String wrong = Base64.getEncoder().encodeToString("ops:guess".getBytes(StandardCharsets.UTF_8));
    assertEquals(200, get("varz", "Basic " + ops).statusCode());
    assertEquals(401, get("varz", "Basic " + wrong).statusCode());
    assertEquals(401, get("varz", "Basic ?").statusCode());
    assertEquals(401, get("varz", "Bearer hosts").statusCode());
    HttpResponse<String> refused = get("varz", "");
    assertEquals(401, refused.statusCode());
    assertTrue(refused.headers().firstValue("WWW-Authenticate").orElse("").startsWith("Basic "));
    assertEquals("{\"status\":\"ok\"}", get("healthz?details=1", "").body());
  }

  /** Keeps what the server says. */
  private static final class Talk implements WebSocket.Listener {

    private final StringBuilder text = new StringBuilder();
    private final CompletableFuture<String> pong = new CompletableFuture<>();

    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
      text.append(StandardCharsets.UTF_8.decode(data));
      if (text.indexOf("PONG\r") >= 0 || text.indexOf("-ERR") >= 0) {
        pong.complete(text.toString());
      }
      socket.request(1);
      return null;
    }
  }

  private WebSocket connect(String origin, Talk talk) {
    return http.newWebSocketBuilder()
        .header("Authorization", TOKEN)
        .header("Origin", origin)
        .buildAsync(
            URI.create(url.resolve("dashboard/client").toString().replace("http", "ws")), talk)
        .join();
  }

  @Test
  void shouldBeAClientWithTheRightsOfItsUser() throws Exception {
    String origin = "http://" + url.getAuthority();
    Talk talk = new Talk();
    WebSocket socket = connect(origin, talk);
    socket.sendBinary(
        ByteBuffer.wrap(
            "CONNECT {\"user\":\"app\",\"pass\":\"pw\",\"verbose\":false}\r\nPING\r\n"
                .getBytes(StandardCharsets.UTF_8)),
        true);
    assertTrue(talk.pong.get(10, TimeUnit.SECONDS).startsWith("INFO {"), talk.text::toString);
    assertTrue(get("connz?auth=1", TOKEN).body().contains("\"type\": \"websocket\""));
    socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
    Talk stranger = new Talk();
    connect(origin, stranger)
        .sendBinary(
            ByteBuffer.wrap("CONNECT {}\r\nPING\r\n".getBytes(StandardCharsets.UTF_8)), true);
    String refusal = stranger.pong.get(10, TimeUnit.SECONDS);
    assertTrue(refusal.contains("-ERR 'Authorization Violation'"), refusal);
  }

  @Test
  void shouldRefuseAUserWhomTheClientPortRefuses() throws Exception {
    Talk talk = new Talk();
    String login = "CONNECT {\"user\":\"web\",\"pass\":\"pw\"}\r\nPING\r\n";
    connect("http://" + url.getAuthority(), talk)
        .sendBinary(StandardCharsets.UTF_8.encode(login), true);
    assertTrue(talk.pong.get(10, TimeUnit.SECONDS).contains("Authorization Violation"));
  }

  @Test
  void shouldNotConnectPagesOfOtherSites() throws Exception {
    assertThrows(CompletionException.class, () -> connect("http://example.com", new Talk()));
    assertEquals("the page comes from another site", get("dashboard/client", TOKEN).body());
  }
}
