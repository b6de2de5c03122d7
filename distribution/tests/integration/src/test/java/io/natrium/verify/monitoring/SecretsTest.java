package io.natrium.verify.monitoring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import io.natrium.websocket.WebsocketPlugin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever the server tells of itself, it tells no secret. Every secret here says so in its name.
 */
@Timeout(60)
@Tag("slow")
class SecretsTest {

  private static final String SECRET = "keep-me-hidden";

  private static final String CONFIG =
      """
      port: -1
      http: "127.0.0.1:-1"
      monitoring { user: ops, password: "keep-me-hidden-1", token: "keep-me-hidden-2" }
      websocket { listen: "127.0.0.1:-1", no_tls: true }
      jetstream { max_mem: 1MB, store_dir: '%s' }
      leafnodes { remotes: [{account: APP, url: "nats://leaf:keep-me-hidden-3@127.0.0.1:1"}] }
      accounts {
        SYS: { users: [{user: sys, password: "keep-me-hidden-4"}] }
        APP: { jetstream: enabled, users: [{user: app, password: "keep-me-hidden-5"}] }
      }
      system_account: SYS
      authorization { timeout: 30 }
      """;

  private static final List<String> PAGES =
      List.of(
          "",
          "varz",
          "connz?subs=detail&auth=1&state=any",
          "readyz",
          "subsz?subs=1",
          "routez?subs=detail",
          "gatewayz?accs=1",
          "leafz?subs=1",
          "accountz",
          "accountz?acc=APP",
          "accountz?acc=SYS",
          "accstatz?unused=1",
          "jsz?accounts=1&consumers=1&config=1&raft=1",
          "healthz?details=1",
          "pluginz",
          "raftz",
          "ipqueuesz",
          "debug/vars",
          "stacksz",
          "metrics?connz_detailed=1&accountz=1");

  private static String login(String user, String secrets) {
    return "{\"user\":\"" + user + "\"," + secrets + ",\"verbose\":false,\"headers\":true}";
  }

  @Test
  void shouldTellNoSecretInAnyPageMetricEventOrLogLine(@TempDir Path folder) throws Exception {
    try (LogLines log = LogLines.withTrace(folder);
        EmbeddedServer server =
            EmbeddedServer.start(
                CONFIG.formatted(folder),
                builder ->
                    builder
                        .plugin("monitoring", new MonitoringPlugin())
                        .plugin("websocket", new WebsocketPlugin())
                        .plugin("leafnode", new LeafNodePlugin())
                        .plugin("jetstream", new JetStreamPlugin()))) {
      try (RawClient system = server.open()) {
        system.handshake(login("sys", "\"pass\":\"keep-me-hidden-4\""));
        system.subscribe("$SYS.>", "1");
        system.subscribe("answer", "2");
        system.flush();
        refuse(server, "\"pass\":\"keep-me-hidden-6\"");
        refuse(server, "\"nkey\":\"SUAkeep-me-hidden\""); // a seed in place of the key
        refuse(server, "\"auth_token\":\"keep-me-hidden-7\"");
        refuse(server, "\"jwt\":\"keep-me-hidden-8\",\"sig\":\"keep-me-hidden-9\"");
        try (RawClient client = server.open()) {
          client.handshake(login("app", "\"pass\":\"keep-me-hidden-5\""));
          pages(server);
        }
        for (String name : List.of("VARZ", "CONNZ", "ACCOUNTZ", "EXPVARZ", "PLUGINZ", "JSZ")) {
          system.send("PUB $SYS.REQ.SERVER.PING." + name + " answer 0\r\n\r\n");
          Frame told;
          do {
            told = system.message();
            assertNothingIn(told.line(), told.text());
          } while (!told.subject().equals("answer"));
        }
      }
      assertFalse(log.lines().isEmpty());
      log.lines().forEach(line -> assertNothingIn("a log line", line));
    }
  }

  private static void refuse(EmbeddedServer server, String secrets) throws Exception {
    try (RawClient client = server.open()) {
      client.send("CONNECT " + login("app", secrets) + "\r\nPING\r\n");
      assertTrue(client.untilEnd().toString().contains("-ERR"));
    }
  }

  private static void pages(EmbeddedServer server) throws Exception {
    URI root = URI.create(server.server().ports().of("monitoring").get(0) + "/");
    HttpClient http = HttpClient.newHttpClient();
    for (String page : PAGES) {
      HttpRequest request =
          HttpRequest.newBuilder(root.resolve(page))
              .header("Authorization", "Bearer keep-me-hidden-2")
              .build();
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertTrue(answer.statusCode() != 401 && !answer.body().isEmpty(), page);
      assertNothingIn(page, answer.body());
    }
  }

  private static void assertNothingIn(String place, String text) {
    int at = text.indexOf(SECRET);
    assertTrue(
        at < 0,
        () ->
            place
                + " has a secret: "
                + text.substring(Math.max(0, at - 200), Math.min(text.length(), at + 40)));
  }
}
