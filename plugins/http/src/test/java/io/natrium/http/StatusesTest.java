package io.natrium.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.http.HttpPeer.Answer;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Bystander;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** 2xx means done, 4xx not done, and 5xx possibly done. */
@Tag("slow")
class StatusesTest extends HttpFixture {
  private void answer(String subject, String headers, String body) {
    InternalClient client = server.client();
    byte[] block = headers.isEmpty() ? null : ("NATS/1.0" + headers + "\r\n\r\n").getBytes(UTF_8);
    client.subscribe(
        subject,
        null,
        request ->
            client.publish(
                Message.of(request.reply(), null, block, body.replace('\'', '"').getBytes(UTF_8))));
  }

  @Test
  void shouldLetOnlyTheStreamDecide() throws Exception {
    start("", JETSTREAM);
    api("STREAM.CREATE.S", "{'name':'S','subjects':['s'],'max_msgs':3,'discard':'new'}");
    bucket("b", "");
    api(
        "STREAM.CREATE.OBJ_o",
        "{'name':'OBJ_o','subjects':['$O.o.>'],'allow_direct':true,'allow_rollup_hdrs':true}");
    Bystander.answer(server.client(), ">");
    answer("*", "", "{'error':{'code':400,'err_code':10060},'stream':'T'}");
    for (int i = 1; i <= 3; i++) {
      assertEquals(i, call("POST streams/S/s", "x").is(200).json().number("seq"));
      assertEquals(i, call("PUT kv/b/k", "x").is(200).json().number("revision"));
      call("PUT objects/o/n" + i, "x").is(201);
      assertEquals("x", call("GET kv/b/k", "").is(200).body());
      assertEquals("x", call("GET objects/o/n" + i, "").is(200).body());
      assertEquals(i, events("streams/S?start_seq=" + i).data().number("seq"));
    }
    call("POST streams/S/s", "x").is(507);
    answer("s", "", "{'stream':'S','seq':9}");
    call("POST streams/S/s", "{\"stream\":\"S\",\"seq\":9}").is(507);
    call("POST streams/S/other", "x").is(404);
    call("POST streams/NONE/other", "x").is(404);
  }

  @Test
  void shouldStoreOnlyTheSendersMessageAndOnlyWhereItSays() throws Exception {
    start("", "jetstream { domain: here }, max_payload: 2000");
    api(
        "STREAM.CREATE.S",
        "{'name':'S','subjects':['s','$KV.none.>'],'no_ack':true,'max_msg_size':50}");
    call("POST streams/S/s?js_domain=here&domain=example.com", "x".repeat(50)).is(200);
    call("POST streams/S/s", "x", "Nats-Header-A: b").is(200);
    HttpPeer events = events("streams/S?js_domain=here");
    assertFalse(events.data().has("headers"));
    assertEquals(Map.of("A", List.of("b")), events.data().object("headers").members());
    call("PUT kv/none/k", "").is(404);
    call("POST streams/S/s?js_domain=there", "").is(404);
    call("POST streams/S/s?js_domain=a.b", "").is(400);
    assertEquals(2, messages("S"));

    bucket("b", "");
    call("PUT kv/b/k?js_domain=here", "x".repeat(2000)).is(200);
    api("STREAM.CREATE.C", "{'name':'C','allow_msg_counter':true}");
    for (String other : List.of("C.there", "S.here", "S")) {
      assertEquals(
          10060,
          call("POST request/C", "", "Nats-Incr: +1", "Nats-Expected-Address: " + other)
              .json()
              .object("error")
              .number("err_code"));
    }
    assertEquals("5", call("POST streams/C/C", "", "Nats-Incr: +5").is(200).json().text("val"));
  }

  @Test
  void shouldTellWhatIsPermanentAndWhatIsStaged() throws Exception {
    start("", JETSTREAM);
    api("STREAM.CREATE.S", "{'name':'S','allow_atomic':true}");
    call("POST streams/S/S", "", "Nats-Rollup: sub").is(400);
    call("POST streams/S/S", "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1").is(202);
    assertEquals(0, messages("S"));
    call(
            "POST streams/S/S",
            "",
            "Nats-Batch-Id: b",
            "Nats-Batch-Sequence: 2",
            "Nats-Batch-Commit: 1")
        .is(200);
    assertEquals(2, messages("S"));
  }

  @Test
  void shouldLetAKeysPutChangeNoOtherKey() throws Exception {
    start("", JETSTREAM);
    bucket("b", ",'allow_msg_schedules':true");
    call("PUT kv/b/other", "kept").is(200);
    String target = "Nats-Schedule-Target: $KV.b.other";
    call("POST streams/KV_b/$KV.b.plan", "", "Nats-Schedule: @every 1h", target).is(200);
    for (String[] headers :
        new String[][] {
          {"Nats-Rollup: all"},
          {"nats-rollup: ALL"},
          {"Nats-Header-Nats-Rollup: all"},
          {"Nats-Rollup: all", "Nats-Rollup: sub"},
          {"Nats-Rollup: sub", "Nats-Rollup: all"},
          {"Nats-Rollup: all", "If-None-Match: *"},
          {"Nats-Schedule: @every 1s", target, "Nats-Schedule-Rollup: sub"},
          {"Nats-Schedule-Next: purge", "Nats-Scheduler: $KV.b.plan"}
        }) {
      call("PUT kv/b/k", "", headers).is(400);
    }
    call("PUT kv/b/k", "first").is(200);
    call("PUT kv/b/k", "alone", "Nats-Rollup: sub").is(200);
    assertEquals(3, messages("KV_b"));
    assertEquals("kept", call("GET kv/b/other", "").is(200).body());
  }

  @Test
  void shouldPassAServicesError() throws Exception {
    start("", "");
    for (var code : Map.of("404", 404, "500", 500, "200", 502, "E42", 502).entrySet()) {
      answer(
          code.getKey(),
          "\r\nNats-Service-Error: no\r\nNats-Service-Error-Code: " + code.getKey(),
          "why");
      Answer reply = call("POST request/" + code.getKey(), "");
      assertEquals(code.getValue(), reply.status());
      assertEquals("why", reply.body());
    }
  }

  @Test
  void shouldNotRefuseARequestThatAServiceHasGot() throws Exception {
    start("", "authorization { token: old }");
    CountDownLatch got = new CountDownLatch(1);
    server.client().subscribe("slow", null, request -> got.countDown());
    HttpPeer peer = open().begin("POST request/slow?timeout=60s&access_token=old", 0);
    assertTrue(got.await(WAIT.toSeconds(), TimeUnit.SECONDS));
    reload("", "authorization { token: new }");
    peer.answer().is(503);
    assertEquals(
        "Bearer realm=\"nats\", error=\"invalid_token\"",
        call("POST request/slow?access_token=old", "").is(401).headers().get("WWW-Authenticate"));
  }
}
