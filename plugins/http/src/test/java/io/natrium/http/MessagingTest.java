package io.natrium.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.natrium.http.HttpPeer.Answer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MessagingTest extends HttpFixture {
  @Test
  void shouldPublishWithListedHeadersOnly() throws Exception {
    start("forward_headers: [X-GitHub-Event]", "");
    Connection nats = nats();
    Subscription all = nats.subscribe("a.>");
    nats.flush(WAIT);
    call(
            "POST publish/a.b/c+d",
            "hello",
            "x-github-event: push",
            "nats-ttl: 5s",
            "Nats-Header-Color: red",
            "Cookie: a=b",
            "X-Api-Key: k",
            HttpPeer.basic("a:b"))
        .is(204);
    var message = all.nextMessage(WAIT);
    assertEquals("a.b/c+d", message.getSubject());
    assertEquals("hello", new String(message.getData(), UTF_8));
    assertEquals(Set.of("X-GitHub-Event", "Nats-TTL", "Color"), message.getHeaders().keySet());
    call("POST publish/a", "", "Nats-Header-Authorization: x").is(400);
  }

  @Test
  void shouldReturnWhatDescribesTheContent() throws Exception {
    start("forward_headers: [\"X-Git*-*\", \"*o*\"]", "");
    InternalClient service = server.client();
    service.subscribe(
        "echo",
        null,
        request ->
            service.publish(
                Message.of(request.reply(), null, request.headers(), request.payload())));
    Map<String, String> got =
        call(
                "POST request/echo",
                "",
                "Ce-Id: 7",
                "x-github-event: push",
                "X-Git: no",
                "Cookie: a=b",
                HttpPeer.basic("a:b"),
                "Content-Encoding: gzip")
            .is(200)
            .headers();
    assertEquals(
        List.of("Nats-Header-ce-id", "Nats-Header-Content-Encoding", "Nats-Header-x-github-event"),
        got.keySet().stream().filter(name -> name.startsWith("Nats-")).toList());
    assertEquals("7", got.get("ce-id"));
    assertEquals("gzip", got.get("Content-Encoding"));
    for (String type :
        List.of(
            "application/pdf",
            "application/json; charset=\"utf-8\"",
            "application/cloudevents+json")) {
      assertEquals(
          type,
          call(
                  "POST request/echo",
                  "",
                  "Nats-Header-A: " + "x".repeat(2000),
                  "Content-Type: " + type)
              .headers()
              .get("Content-Type"));
    }
    for (String type :
        List.of(
            "text/plain; a=b, text/html",
            "application/xhtml+xml",
            "application/json\r\nContent-Encoding: own")) {
      assertEquals(
          "application/octet-stream",
          call("POST request/echo", "", "Content-Type: " + type).headers().get("Content-Type"));
    }
  }

  @Test
  void shouldTakeWhatSendersAndAppsAdd() throws Exception {
    start(
        "allowed_origins: [\"capacitor://localhost\", \"https://app.example\"]",
        "authorization { token: t }");
    String route = "POST publish/a?" + "tag=%E4&%=&".repeat(20) + "access_token=t";
    for (String header :
        List.of("Origin: capacitor://localhost", "Referer: https://app.example/page")) {
      assertEquals(
          "cross-origin",
          call(route, "", header).is(204).headers().get("Cross-Origin-Resource-Policy"));
    }
    assertEquals(
        "same-origin",
        call(route, "", "Origin: emitter.example")
            .is(204)
            .headers()
            .get("Cross-Origin-Resource-Policy"));
    call(route, "", "Origin: tauri://localhost").is(403);
    call(route + "&access_token=t", "").is(400);
    call(route, "", "Host: second").is(400);
    open().send("GET /v1/openapi.json HTTP/1.1\r\n\r\n").answer().is(400);
  }

  @Test
  void shouldGiveTheReplyOrSayWhyNot() throws Exception {
    start("", "");
    InternalClient service = server.client();
    byte[] headers =
        ("NATS/1.0\r\nContent-Type: text/html\r\nSet-Cookie: a=b\r\nX: y\nLocation: z\r\nLong: "
                + "x".repeat(5000)
                + "\r\n\r\n")
            .getBytes(UTF_8);
    service.subscribe(
        "echo",
        null,
        request -> service.publish(Message.of(request.reply(), null, headers, request.payload())));
    service.subscribe("silent", null, request -> {});
    String page = "<script>".repeat(50_000);
    Answer reply = call("POST request/echo", page).is(200);
    assertEquals(page, reply.body());
    assertEquals("application/octet-stream", reply.headers().get("Content-Type"));
    assertEquals("nosniff", reply.headers().get("X-Content-Type-Options"));
    assertEquals("a=b", reply.headers().get("Nats-Header-Set-Cookie"));
    assertEquals("2", reply.headers().get("Nats-Omitted-Headers"));
    assertFalse(
        reply.headers().containsKey("Set-Cookie") || reply.headers().containsKey("Location"));
    call("POST request/nobody", "").is(503);
    call("POST request/silent?timeout=20ms", "").is(504);
  }

  @Test
  void shouldKeepEachPayloadWithinItsEvent() throws Exception {
    start("", "");
    HttpPeer events = events("subscribe/a.*");
    String forged = "é\n\nid: 9\revent: x\r\ndata: y\n\n";
    InternalClient publisher = server.client();
    publisher.publish(
        Message.of(
            "a.b",
            "back",
            "NATS/1.0\r\nK: v\n\ndata: z\r\n\r\n".getBytes(UTF_8),
            forged.getBytes(UTF_8)));
    publisher.publish("a.c", new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80});
    assertEquals(
        Map.of(
            "subject",
            "a.b",
            "reply",
            "back",
            "headers",
            Map.of("K", List.of("v\n\ndata: z")),
            "data",
            forged),
        events.data().members());
    assertEquals("data: {\"subject\":\"a.c\",\"data_base64\":\"7aCA\"}", events.event());
    events.close();
    Await.until("it has unsubscribed", () -> !publisher.hasInterest("a.b"));
  }

  @Test
  void shouldEndOnlyTheSlowSubscriberAndTellIt() throws Exception {
    start("max_pending: 4MB", "");
    HttpPeer slow = events("subscribe/a");
    HttpPeer fast = events("subscribe/a");
    InternalClient publisher = server.client();
    for (int i = 0; i < 400; i++) {
      publisher.publish("a", (i + " ".repeat(50_000)).getBytes(UTF_8));
      assertEquals(i, Integer.parseInt(fast.data().text("data").strip()));
    }
    fast.close();
    Await.until("the slow one takes no more", () -> !publisher.hasInterest("a"));
    JsonObject event = slow.data();
    for (int i = 0; event.has("data"); i++, event = slow.data()) {
      assertEquals(i, Integer.parseInt(event.text("data").strip()));
    }
    assertEquals("slow consumer: later messages were dropped", event.text("detail"));
  }

  @Test
  void shouldServeOnlyListedPages() throws Exception {
    start("allowed_origins: [\"https://App.example:443/\"]", "");
    HttpPeer events = events("subscribe/a", "Origin: https://app.example");
    for (String origin :
        List.of("null", "https://app.example.evil", "http://app.example", "http://localhost")) {
      assertNull(
          call("POST publish/a", "bad", "Origin: " + origin)
              .is(403)
              .headers()
              .get("Access-Control-Allow-Origin"));
    }
    call("GET subscribe/a?queue=q", "", "Sec-Fetch-Site: cross-site").is(403);
    call("GET subscribe/a", "", "Accept-Language: en", "Referer: http://rebound.example/").is(403);
    events("subscribe/b", "Accept-Language: *", "Sec-Fetch-Mode: cors");
    Answer preflight =
        call(
                "OPTIONS publish/a",
                "",
                "Origin: https://app.example",
                "Access-Control-Request-Headers: authorization")
            .is(204);
    assertEquals("authorization", preflight.headers().get("Access-Control-Allow-Headers"));
    assertEquals(
        "https://app.example",
        call("POST publish/a", "good", "Origin: https://app.example")
            .is(204)
            .headers()
            .get("Access-Control-Allow-Origin"));
    assertEquals("good", events.data().text("data"));
    reload("", "");
    call("POST publish/a", "", "Origin: https://app.example").is(403);
    assertEquals(503, events.data().number("status"));
  }
}
