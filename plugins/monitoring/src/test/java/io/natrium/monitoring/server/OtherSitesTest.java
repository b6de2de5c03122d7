package io.natrium.monitoring.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawWebsocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What pages of other sites, and the users of a relay, get from the monitoring port. */
@Timeout(60)
@Tag("slow")
class OtherSitesTest {

  private static final String PORTS = "port: -1, http_port: -1\n";
  private static final String SHARED = "Access-Control-Allow-Origin: ";
  private static final String LOCAL = "Host: localhost";
  private static final String PUBLIC = "Host: nats.example.com:8222";
  private static final String BROWSER = "Accept-Language: en";
  private static final String LINK = "/#/messages?token=";

  @TempDir Path folder;

  private static EmbeddedServer start(String config) {
    return EmbeddedServer.start(
        PORTS + config, builder -> builder.plugin("monitoring", new MonitoringPlugin()));
  }

  private static int port(EmbeddedServer server) {
    return URI.create(server.server().ports().of("monitoring").get(0)).getPort();
  }

  private static String ask(EmbeddedServer server, String request, String... headers)
      throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(server))) {
      String head = request + " HTTP/1.1\r\n" + String.join("\r\n", headers);
      socket.getOutputStream().write((head + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String status(EmbeddedServer server, String... headers) throws IOException {
    return ask(server, "GET /connz", headers).split(" ", 3)[1];
  }

  private static boolean admits(EmbeddedServer server, String token, String fields)
      throws IOException {
    try (RawWebsocket page = RawWebsocket.connect(port(server))) {
      page.upgrade(
          "GET /dashboard/client HTTP/1.1",
          "Origin: http://127.0.0.1:" + port(server),
          "Sec-WebSocket-Protocol: keep." + "a".repeat(64) + ", token." + token);
      page.line("INFO ");
      page.send("CONNECT {\"verbose\":false" + fields + "}\r\nPING\r\n");
      return page.line("").equals("PONG");
    }
  }

  private static String token(LogLines log) {
    log.await(LINK);
    String line =
        log.lines().stream().filter(each -> each.contains(LINK)).findFirst().orElseThrow();
    return line.substring(line.indexOf(LINK) + LINK.length());
  }

  @Test
  void sharesDocumentsOnlyWithListedPagesAndFollowsAReload() throws Exception {
    Path file = Files.writeString(folder.resolve("a.conf"), PORTS);
    String app = "Origin: https://app.example.com";
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "", builder -> builder.configFile(file).plugin("monitoring", new MonitoringPlugin()))) {
      assertFalse(ask(server, "GET /connz", LOCAL, app).contains(SHARED));
      String script = ask(server, "GET /connz?callback=steal", LOCAL);
      assertTrue(script.contains("nosniff") && !script.contains("steal"), script);

      Files.writeString(
          file, PORTS + "monitoring { token: t, allowed_origins: 'https://App.example.com:443/' }");
      server.server().reload();
      String preflight =
          ask(server, "OPTIONS /connz", LOCAL, app, "Access-Control-Request-Method: GET");
      assertTrue(preflight.startsWith("HTTP/1.1 200") && preflight.endsWith("\r\n\r\n"), preflight);
      String login = "Authorization: Bearer t";
      assertTrue(
          ask(server, "GET /connz", LOCAL, app, login)
              .contains(SHARED + "https://app.example.com"));
      assertFalse(ask(server, "GET /connz", LOCAL, app + ".example.net", login).contains(SHARED));

      Files.writeString(file, PORTS + "monitoring { allowed_origins: '*' }");
      server.server().reload();
      assertTrue(ask(server, "GET /connz", PUBLIC, app).contains(SHARED + '*'));
    }
  }

  @Test
  void answersABrowserOnlyAtNamesThatNoOtherSiteCanOwn() throws Exception {
    try (EmbeddedServer server =
        start("monitoring { allowed_origins: 'http://ops.example.com' }")) {
      assertEquals("403", status(server, PUBLIC, BROWSER));
      assertEquals("403", status(server, PUBLIC, BROWSER, "User-Agent: curl", "Via: 1.1 fake"));
      assertEquals("403", status(server, PUBLIC, "User-Agent: Mozilla/5.0"));
      assertEquals("200", status(server, PUBLIC, "User-Agent: Prometheus/3.0"));
      assertEquals("200", status(server, PUBLIC, BROWSER, "Sec-Fetch-Mode: cors"), "Node.js");
      assertEquals(
          "200", status(server, PUBLIC, "Sec-Fetch-Site: none", "X-Forwarded-Proto: https"));
      for (String host :
          new String[] {
            "10.1.2.3:1", "[::1]:1", "nats", "a.svc.cluster.local", "ops.example.com"
          }) {
        assertEquals("200", status(server, "Host: " + host, BROWSER), host);
      }
    }
  }

  @Test
  void connectsWithoutCredentialsOnlyByTheLinkOfThisStart() throws Exception {
    String former;
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = start("")) {
      assertFalse(admits(server, "", ""));
      former = token(log);
      assertFalse(admits(server, "0".repeat(32), ""));
      assertFalse(admits(server, "", ",\"user\":\"any\",\"pass\":\"any\""));
      assertFalse(admits(server, "", ",\"nkey\":\"any\",\"sig\":\"any\""));
      assertTrue(admits(server, former, ""));
    }
    try (LogLines log = new LogLines(Files.createDirectory(folder.resolve("next")));
        EmbeddedServer server = start("")) {
      assertNotEquals(former, token(log));
      assertFalse(admits(server, former, ""));
      assertTrue(admits(server, token(log), ""));
    }
  }

  @Test
  void needsNoLinkForAUserOrWhereClientsIsTrue() throws Exception {
    String users = "authorization { users: [{user: guest}, {user: ann, password: a}] }\n";
    try (EmbeddedServer server = start(users + "no_auth_user: guest")) {
      assertFalse(admits(server, "", ""));
      assertTrue(admits(server, "", ",\"user\":\"ann\",\"pass\":\"a\""));
    }
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = start("monitoring { clients: true }")) {
      assertTrue(admits(server, "", ""));
      log.await("may publish and subscribe through the dashboard");
    }
  }

  private static String advice(String config) {
    return NatsServer.builder()
        .configText(config)
        .plugin("auth-basic", new BasicAuthPlugin())
        .plugin("monitoring", new MonitoringPlugin())
        .test()
        .advice()
        .toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "port: 1 | false | false",
        "http_port: 2 | true | true",
        "http_port: 2, authorization { token: t } | true | false",
        "http_port: 2, accounts { A { users: [{user: a, password: a}] } } | true | false",
        "http_port: 2, monitoring { allowed_origins: [], clients: true } | false | false",
      })
  void namesTheDefaultsThatAffectAFile(String config, boolean origins, boolean link) {
    String advice = advice(config);
    assertEquals(origins, advice.contains("allowed_origins"), advice);
    assertEquals(link, advice.contains("clients: true"), advice);
  }

  @Test
  void refusesWhatIsNoOrigin() {
    for (String text : new String[] {"app.example.com", "https://*.example.com", "https://a/b"}) {
      assertThrows(
          ConfigRejectedException.class,
          () -> start("monitoring { allowed_origins: '" + text + "' }").close(),
          text);
    }
  }
}
