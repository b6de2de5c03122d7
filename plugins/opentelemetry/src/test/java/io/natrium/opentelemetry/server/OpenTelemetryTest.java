package io.natrium.opentelemetry.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.opentelemetry.OpenTelemetryPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestCollector;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OpenTelemetryTest {

  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String SPAN = "00f067aa0ba902b7";
  private static final String PARENT = "traceparent: 00-" + TRACE + "-" + SPAN + "-01";
  private static final String SUBJECT = "messaging.destination.name";

  private final TestCollector collector = new TestCollector();

  OpenTelemetryTest() throws IOException {}

  @AfterEach
  void close() {
    collector.close();
  }

  private ServerUnderTest server(String config, String fields) {
    return ServerUnderTest.with(collector.config(fields) + config)
        .plugin("opentelemetry", OpenTelemetryPlugin::new);
  }

  private static RawClient connect(ServerUnderTest server, String user) throws IOException {
    RawClient client = RawClient.open(InetAddress.getLoopbackAddress(), server.uri().getPort(), 0);
    client.handshake(
        "{\"verbose\":false,\"headers\":true,\"user\":\"" + user + "\",\"pass\":\"x\"}");
    return client;
  }

  private static String block(String header) {
    return "NATS/1.0\r\n" + header + "\r\n\r\n";
  }

  private static void publish(RawClient client, String subjects, String header) throws IOException {
    client.send(
        "HPUB %s %d %<d\r\n%s\r\n".formatted(subjects, block(header).length(), block(header)));
  }

  private static List<String> names(List<JsonObject> spans) {
    return spans.stream().map(span -> span.text("name")).toList();
  }

  private static Object attribute(JsonObject span, String key) {
    return span.objects("attributes").stream()
        .filter(each -> each.text("key").equals(key))
        .flatMap(each -> each.object("value").members().values().stream())
        .findFirst()
        .orElse(null);
  }

  @Test
  void followsAMessageIntoAStreamAndOutOfAConsumer() throws IOException {
    try (ServerUnderTest server =
            server("jetstream { store_dir: \"${SERVER_DIR}\" }", "")
                .plugin("jetstream", JetStreamPlugin::new)
                .start();
        RawClient client = connect(server, "")) {
      client.subscribe("inbox", "1");
      client.publish("$JS.API.STREAM.CREATE.S inbox", "{\"name\":\"S\",\"subjects\":[\"a\"]}");
      client.message();
      client.publish(
          "$JS.API.CONSUMER.CREATE.S.C inbox",
          "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":\"explicit\"}}");
      client.message();
      publish(client, "a inbox", PARENT);
      client.message();
      client.publish("$JS.API.CONSUMER.MSG.NEXT.S.C inbox", "1");
      assertEquals(block(PARENT), client.message().text());

      List<JsonObject> spans = collector.take(3);
      assertEquals(List.of("publish", "store", "deliver"), names(spans));
      spans.forEach(span -> assertEquals(TRACE, span.text("traceId")));
      assertEquals(
          List.of(SPAN, spans.get(0).text("spanId"), SPAN),
          spans.stream().map(span -> span.text("parentSpanId")).toList());
      assertEquals("S", attribute(spans.get(1), "nats.stream"));
      assertEquals("C", attribute(spans.get(2), "messaging.consumer.group.name"));
      assertEquals("1", attribute(spans.get(2), "nats.stream.sequence"));
    }
  }

  @Test
  void followsAMessageOverARouteWithoutChangingIt() throws IOException {
    try (ClusterUnderTest cluster = ClusterUnderTest.of(2, collector.config(""))) {
      cluster.server(0).plugin("opentelemetry", OpenTelemetryPlugin::new);
      cluster.server(1).plugin("opentelemetry", OpenTelemetryPlugin::new);
      cluster.start();
      try (RawClient from = connect(cluster.server(0), "");
          RawClient to = connect(cluster.server(1), "");
          InternalClient inside = cluster.server(0).server().client()) {
        to.send("SUB a workers 1\r\n");
        Await.until("the interest arrives", () -> inside.hasInterest("a"));
        publish(from, "a", PARENT);
        assertEquals(block(PARENT), to.message().text());
        assertEquals(
            Set.of("publish", "forward", "receive", "deliver"),
            Set.copyOf(names(collector.take(4))));
      }
    }
  }

  @Test
  void followsARequestIntoAnotherAccountAndMarksARefusal() throws IOException {
    String accounts =
        """
        authorization { timeout: 30 }
        accounts {
          A { users: [{user: a, password: x, permissions: {publish: ask}}]
              imports: [{service: {account: B, subject: ask}}] }
          B { users: [{user: b, password: x}], exports: [{service: ask}] }
        }
        """;
    try (ServerUnderTest server = server(accounts, "").start();
        RawClient a = connect(server, "a");
        RawClient b = connect(server, "b")) {
      b.subscribe("ask", "1");
      b.flush();
      a.subscribe("inbox", "1");
      publish(a, "ask inbox", PARENT);
      Frame request = b.message();
      assertFalse(request.text().contains("Nats-Trace"), request.text());
      assertEquals(List.of("publish", "deliver"), names(collector.take(2)));
      publish(b, request.line().split(" ")[3], PARENT);
      assertEquals(block(PARENT), a.message().text());
      assertEquals("A", attribute(collector.take(2).get(1), "nats.account"));
      publish(a, "secret", PARENT);
      JsonObject refused = collector.take(1).get(0);
      assertEquals(2, refused.object("status").number("code"));
      assertEquals("permission_denied", attribute(refused, "error.type"));
    }
  }

  @Test
  void deliversButLeavesOutWhatIsNotSampled() throws IOException {
    try (ServerUnderTest server = server("", "sampling: \"50%\"").start();
        RawClient client = connect(server, "")) {
      client.subscribe("no", "1");
      for (String header :
          List.of(
              PARENT.replace("-01", "-00"),
              PARENT.replace("a3ce", "a37f"),
              PARENT.replace(SPAN, "0".repeat(16)),
              "traceparent: a-b-c-01",
              "traceparent:")) {
        publish(client, "no", header);
        assertEquals(block(header), client.message().text());
      }
      publish(client, "yes", PARENT);
      assertEquals("yes", attribute(collector.take(1).get(0), SUBJECT));
    }
  }

  @Test
  void followsTraceContextAndTheMessagingConventions() throws IOException {
    try (ServerUnderTest server = server("", "").start();
        RawClient client = connect(server, "")) {
      publish(client, "no", PARENT + "-more");
      publish(client, "yes", PARENT.replace(" 00-", " 01-") + "-more\r\ntracestate: a=1, ?,b=2");
      JsonObject span = collector.take(1).get(0);
      assertEquals("yes", attribute(span, SUBJECT));
      assertEquals(TRACE, span.text("traceId"));
      assertEquals("a=1,b=2", span.text("traceState"));
      assertEquals(4, span.number("kind"));
      assertEquals("send", attribute(span, "messaging.operation.type"));
    }
  }

  @Test
  void dropsABatchAfterItsRetries() throws IOException {
    try (ServerUnderTest server = server("", "max_retries: 0").start();
        RawClient client = connect(server, "")) {
      collector.failOnce(503);
      publish(client, "first", PARENT);
      Await.until("the request fails", collector::hasFailed);
      publish(client, "second", PARENT);
      client.flush();
    }
    assertEquals("second", attribute(collector.take(1).get(0), SUBJECT));
  }

  @Test
  void exportsAMessageTraceThatTheClientGetsToo() throws IOException {
    try (ServerUnderTest server = server("mappings { a: b }", "").start();
        RawClient client = connect(server, "")) {
      client.subscribe("traces", "1");
      publish(client, "a", "Nats-Trace-Dest: traces");
      assertEquals("traces", client.message().subject());
      List<JsonObject> spans = collector.take(2);
      assertEquals(List.of("publish", "map"), names(spans));
      assertFalse(spans.get(0).has("parentSpanId"));
    }
  }

  @Test
  void repeatsOnlyWhatTheCollectorMayTakeLaterAndFlushesAtTheEnd() throws IOException {
    try (ServerUnderTest server = server("", "").start();
        RawClient client = connect(server, "")) {
      for (int status : List.of(400, 503)) {
        collector.failOnce(status);
        publish(client, "s" + status, PARENT);
        Await.until("the request fails", collector::hasFailed);
      }
    }
    assertEquals("s503", attribute(collector.take(1).get(0), SUBJECT));
  }
}
