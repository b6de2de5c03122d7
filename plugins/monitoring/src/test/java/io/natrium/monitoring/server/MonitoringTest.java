package io.natrium.monitoring.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import io.natrium.websocket.WebsocketPlugin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Documents, parameters and answers, compared with those of nats-server. */
@Timeout(60)
class MonitoringTest {

  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1\nserver_name: one\nhttp: \"127.0.0.1:-1\"\n"
              + "websocket { listen: \"127.0.0.1:-1\", no_tls: true }\n",
          builder ->
              builder
                  .plugin("monitoring", new MonitoringPlugin())
                  .plugin("websocket", new WebsocketPlugin()));
  private final String url = server.server().ports().of("monitoring").get(0);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterEach
  void stop() {
    server.close();
  }

  private HttpResponse<String> get(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path)).timeout(Duration.ofSeconds(20)).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private String page(String path) throws Exception {
    HttpResponse<String> answer = get(path);
    assertEquals(200, answer.statusCode(), answer::body);
    assertEquals("application/json", answer.headers().firstValue("Content-Type").orElseThrow());
    assertTrue(answer.headers().firstValue("Access-Control-Allow-Origin").isEmpty());
    return answer.body();
  }

  private static void contains(String text, String part) {
    assertTrue(text.contains(part), () -> "no " + part + " in " + text);
  }

  @Test
  void shouldTellAllAboutTheServer() throws Exception {
    String varz = page("/varz");
    assertTrue(varz.startsWith("{\n  \"server_id\": \"" + server.server().identity().id()), varz);
    contains(
        varz, "\n  \"http_host\": \"127.0.0.1\",\n  \"http_port\": " + URI.create(url).getPort());
    contains(varz, "\n  \"cluster\": {},\n");
    contains(varz, "\n  \"websocket\": {\n    \"host\": \"127.0.0.1\",\n    \"port\": ");
    contains(varz, "\n    \"no_tls\": true\n");
    contains(varz, "\n  \"total_connections\": 0,\n");
    contains(varz, "\n  \"http_req_stats\": {\n    \"/varz\": 1\n  },\n");
  }

  @Test
  void shouldListConnections() throws Exception {
    try (RawClient client = server.connect()) {
      contains(page("/connz"), "\"num_connections\": 1,\n  \"total\": 1,");
      contains(page("/connz?subs=detail&state=any&limit=5"), "\"limit\": 5,");
      contains(page("/connz?cid=999"), "\"limit\": 1,\n  \"connections\": []\n}");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/connz?sort=foo | 400 | invalid sorting option: foo",
        "/connz?limit=x | 400 | Error decoding int for 'limit': strconv.Atoi: parsing \"x\":"
            + " invalid syntax",
        "/connz?auth=x | 400 | Error decoding boolean for 'auth': strconv.ParseBool: parsing \"x\":"
            + " invalid syntax",
        "/connz?cid=x | 400 | Error decoding uint64 for 'cid': strconv.ParseUint: parsing \"x\":"
            + " invalid syntax",
        "/connz?cid=-1 | 400 | Error decoding uint64 for 'cid': strconv.ParseUint: parsing \"-1\":"
            + " invalid syntax",
        "/connz?state=foo | 400 | Error decoding state for foo",
        "/connz?sort=stop | 400 | sort by stop only valid on closed connections",
        "/accstatz?unused=x | 400 | Error decoding boolean for 'unused': strconv.ParseBool: parsing"
            + " \"x\": invalid syntax",
        "/accountz?acc=none | 400 | Account none does not exist",
        "/subsz?test=a.* | 400 | invalid test subject, must be valid publish subject: a.*",
        "/jsz?streams=x | 400 | Error decoding boolean for 'streams': strconv.ParseBool: parsing"
            + " \"x\": invalid syntax",
        "/raftz | 404 | No Raft nodes registered",
        "/varz/ | 404 | 404 page not found",
        "/nothing | 404 | 404 page not found",
        "/healthz | 200 | {\"status\":\"ok\"}",
        "/healthz?js-enabled-only=1 | 200 | {\"status\":\"ok\"}",
        "/healthz?stream=x | 400 | {\"status\":\"error\",\"error\":\"\\\"account\\\" must not be"
            + " empty when checking stream health\"}",
        "/healthz?details=1&stream=x | 400 |"
            + " {\"status\":\"error\",\"errors\":[{\"type\":\"BAD_REQUEST\",\"error\":\"\\\"account\\\""
            + " must not be empty when checking stream health\"}]}",
        "/ipqueuesz?queues=none | 200 | {}",
        "/connz?offset=99999999999999999999 | 400 | Error decoding int for 'offset': strconv.Atoi: parsing \"99999999999999999999\": value out of range"
      })
  void shouldAnswerAsTheReferenceDoes(String path, int status, String body) throws Exception {
    HttpResponse<String> answer = get(path);
    assertEquals(body, answer.body().strip());
    assertEquals(status, answer.statusCode());
  }

  @Test
  void shouldListEachConnectionOnOnePage() throws Exception {
    try (RawClient first = server.connect();
        RawClient second = server.connect();
        RawClient third = server.connect()) {
      second.send("SUB a 1\r\nSUB b 2\r\n");
      third.send("SUB c 1\r\n");
      second.flush();
      third.flush();
      for (int offset = 0; offset < 3; offset++) {
        JsonObject page = JsonObject.read(page("/connz?sort=subs&subs=1&limit=1&offset=" + offset));
        assertEquals(
            2 - offset, page.objects("connections").get(0).texts("subscriptions_list").size());
      }
      contains(page("/connz?limit=-1&offset=" + Long.MAX_VALUE), "\"connections\": []");
      assertEquals(400, get("/connz?sort=" + "x".repeat(7000)).statusCode());
    }
  }
}
