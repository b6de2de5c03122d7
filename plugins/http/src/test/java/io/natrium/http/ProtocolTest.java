package io.natrium.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProtocolTest extends HttpFixture {
  @Test
  void shouldRefuseBadRequestsAndKeepTheConnection() throws Exception {
    start("", "max_payload: 100");
    HttpPeer peer = open();
    for (String bad :
        List.of(
            "POST publish/a..b",
            "POST publish/a.*",
            "POST publish/a%20b",
            "POST publish/a%0D%0APUB",
            "POST publish/%ff",
            "POST publish/%z",
            "GET streams/S?start_sq=1",
            "POST request/a?timeout=61s",
            "POST request/a?timeout=soon",
            "GET streams/a.b",
            "GET streams/S?start_seq=-1",
            "GET streams/S?start_seq=1&only_new=true",
            "GET streams/S?start_time=noon",
            "GET kv/b/*",
            "GET kv/b.c/k",
            "PUT objects/%3E/n")) {
      peer.call(bad, "body").is(400);
    }
    peer.call("GET nothing", "").is(404);
    assertEquals("POST", peer.call("GET publish/a", "").is(405).headers().get("Allow"));
    peer.call("POST publish/a", "x".repeat(101)).is(413);
    peer.call("POST publish/a", "x".repeat(100), "Content-Type: text/plain").is(413);
    peer.call("POST publish/a", "x".repeat(100)).is(204);
    assertEquals(
        7, peer.call("GET openapi.json", "").is(200).json().object("paths").members().size());
  }

  @Test
  void shouldCloseAfterFramingThatItCannotTrust() throws Exception {
    start("", "max_payload: 100");
    HttpPeer events = events("subscribe/a");
    String head = HttpPeer.head("POST publish/a");
    String chunked = head + "Transfer-Encoding: chunked\r\n";
    for (var bad :
        Map.of(
                chunked + "Content-Length: 5\r\n\r\n0\r\n\r\n",
                400,
                head + "Transfer-Encoding: gzip\r\n\r\n",
                400,
                head + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
                400,
                chunked + "\r\n1\r\na\r\nzz\r\n",
                400,
                "PING\r\n",
                400,
                chunked + "\r\n" + "1\r\na\r\n".repeat(200),
                413,
                head + "a: b\r\n".repeat(200) + "\r\n",
                431,
                HttpPeer.head("GET " + "x".repeat(50_000)),
                414)
            .entrySet()) {
      HttpPeer peer = open().send(bad.getKey() + head + "\r\n");
      peer.answer().is(bad.getValue());
      assertEquals("", peer.read(1));
    }
    open().send(chunked + "\r\n2\r\ngo\r\n2\r\nod\r\n0\r\n\r\n").answer().is(204);
    assertEquals("good", events.data().text("data"));
  }

  @Test
  void shouldAnswerPipelinedRequestsInOrderAfterAHalfClose() throws Exception {
    start("", "");
    HttpPeer peer =
        open()
            .send(
                (HttpPeer.head("POST publish/a") + "\r\n" + HttpPeer.head("GET nothing") + "\r\n")
                    .repeat(500));
    peer.socket.shutdownOutput();
    for (int i = 0; i < 500; i++) {
      peer.answer().is(204);
      peer.answer().is(404);
    }
    assertEquals("", peer.read(1));
  }

  @Test
  void shouldAskForTheBodyOnlyOfAnAdmittedRequest() throws Exception {
    start("", "authorization { token: t }");
    open().begin("POST publish/a", 2, "Expect: 100-continue").answer().is(401);
    HttpPeer peer =
        open().begin("POST publish/a", 2, "Expect: 100-continue", "Authorization: Bearer t");
    peer.answer().is(100);
    peer.send("hi").answer().is(204);
    peer.call("POST publish/a", "", HttpPeer.basic("t:")).is(204);
    events("subscribe/a?access_token=t");
    peer.call("POST publish/a?source=shop&access_token=t", "").is(204);
    assertTrue(
        peer.call("GET kv/b/k?access_token=t", "").is(503).body().contains("JetStream is off"));
  }

  @Test
  void shouldEndStalledRequestsButNotQuietEventStreams() throws Exception {
    start("idle_timeout: \"2s\"", "");
    HttpPeer events = events("subscribe/a");
    HttpPeer withinHead = open().send("POST /v1/pub");
    open().begin("POST publish/a", 10).send("half").answer().is(408);
    assertEquals("", withinHead.read(1));
    call("POST publish/a", "whole").is(204);
    assertEquals("whole", events.data().text("data"));
  }

  @Test
  void shouldBoundWhatIsOpen() throws Exception {
    start(
        "max_connections: 3, max_event_streams: 2, max_requests_per_user: 1",
        "authorization { users: [{user: a, password: p}, {user: b, password: p}, {user: c, password: p}] }");
    events("subscribe/x", HttpPeer.basic("a:p"));
    events("subscribe/x", HttpPeer.basic("b:p"));
    HttpPeer third = open();
    third.call("POST publish/y", "", HttpPeer.basic("a:p")).is(429);
    third.call("GET subscribe/x", "", HttpPeer.basic("c:p")).is(429);
    third.call("POST publish/y", "", HttpPeer.basic("c:p")).is(204);
    call("POST publish/y", "", HttpPeer.basic("c:p")).is(503);
  }

  @Test
  void shouldEvictTheOldestStalledBodyForANewOne() throws Exception {
    start("max_pending: 4MB", "max_payload: 3MB");
    String body = "x".repeat(2_500_000);
    HttpPeer stalled = open().begin("POST publish/a", body.length() + 1).send(body);
    Await.until(
        "it is read",
        () ->
            figure("pending_bytes") > body.length()
                && figure("pending_bytes") < body.length() + 2000);
    call("POST publish/a", body).is(204);
    stalled.answer().is(503);
  }

  @Test
  void shouldServeAConnectionThatIsAcceptedDuringAReload() throws Exception {
    start("", "");
    FutureTask<Void> reloads =
        new FutureTask<>(
            () -> {
              for (int i = 0; i < 200; i++) {
                reload("max_connections: " + (1000 + i), "");
              }
              return null;
            });
    new Thread(reloads).start();
    try {
      while (!reloads.isDone()) {
        call("GET nothing", "").is(404);
      }
    } finally {
      reloads.get();
    }
  }
}
