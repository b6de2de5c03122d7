package io.natrium.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamsTest extends HttpFixture {
  @BeforeEach
  void createStream() throws Exception {
    start("", JETSTREAM);
    api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>']}");
  }

  private void store(String... subjects) throws IOException {
    for (String subject : subjects) {
      call("POST streams/S/" + subject, subject).is(200);
    }
  }

  @Test
  void shouldStoreOnceAndOnlyInTheNamedStream() throws Exception {
    api("STREAM.CREATE.T", "{'name':'T','subjects':['t'],'max_msgs':1,'discard':'new'}");
    assertEquals(
        Map.of("stream", "S", "seq", 1L),
        call("POST streams/S/s.a", "x", "Idempotency-Key: k").is(200).json().members());
    assertTrue(
        call("POST streams/S/s.a", "x", "Idempotency-Key: \"k\"").is(200).json().flag("duplicate"));
    for (String path : List.of("S/t", "S/other", "NONE/other")) {
      call("POST streams/" + path, "").is(404);
    }
    call("POST streams/S/s.a", "", "nats-expected-last-sequence: 7").is(412);
    call("POST streams/T/t", "").is(200);
    assertEquals(10077, call("POST streams/T/t", "").is(507).json().number("err_code"));
    api("STREAM.CREATE.Q", "{'name':'Q','retention':'workqueue'}");
    call("GET streams/Q", "").is(409);
    call("GET streams/NONE", "").is(404);
  }

  @Test
  void shouldBeginWhereItIsAsked() throws Exception {
    store("s.a", "s.b.x", "s.a");
    String first = events("streams/S").event();
    String mark = first.substring("id: 1".length(), first.indexOf('\n'));
    assertTrue(first.matches("id: 1-\\w+\ndata: \\{\"subject\":\"s.a\",\"seq\":1,.*"), first);
    JsonObject second = events("streams/S?start_seq=2").data();
    assertEquals("s.b.x", second.text("data"));
    assertEquals(second, events("streams/S?start_time=" + second.text("time")).data());
    assertEquals(second, events("streams/S?filter=s.b.*").data());
    assertEquals(second, events("streams/S?only_new=true", "Last-Event-ID: 1").data());
    call("GET streams/S", "", "Last-Event-ID: 4").is(409);
    HttpPeer onlyNew = events("streams/S?only_new=true");
    HttpPeer later = events("streams/S?start_seq=5");
    assertEquals("id: 3" + mark, onlyNew.event());
    store("s.a", "s.a");
    assertEquals(4, onlyNew.data().number("seq"));
    assertEquals(5, later.data().number("seq"));
    api("STREAM.PURGE.S", "{'seq':4}");
    assertEquals(
        "event: gap\ndata: {\"first_seq\":2,\"last_seq\":3}",
        events("streams/S", "Last-Event-ID: 1").event());
  }

  @Test
  void shouldDeliverAllSizesInOrderToALateReader() throws Exception {
    HttpPeer events = events("streams/S");
    var jetStream = nats().jetStream();
    IntUnaryOperator size = i -> i > 5000 && i % 2 == 0 ? 1_000_000 : i % 7;
    for (int i = 1; i < 5024; i++) {
      jetStream.publishAsync("s.a", "x".repeat(size.applyAsInt(i)).getBytes(UTF_8));
    }
    jetStream.publish("s.a", new byte[0]);
    assertTrue(figure("pending_bytes") < 4 << 20);
    for (int i = 1; i < 5024; i++) {
      JsonObject event = events.data();
      assertEquals(i, event.number("seq"));
      assertEquals(size.applyAsInt(i), event.text("data").length());
    }
  }

  @Test
  void shouldOutliveItsConsumerButNotItsStream() throws Exception {
    store("s.a");
    HttpPeer events = events("streams/S");
    assertEquals(1, events.data().number("seq"));
    api("CONSUMER.DELETE.S." + api("CONSUMER.NAMES.S", "").texts("consumers").get(0), "");
    store("s.a");
    assertEquals(2, events.data().number("seq"));
    api("STREAM.DELETE.S", "");
    assertEquals(404, events.data().number("status"));
  }

  @Test
  void shouldShareKeysWithAClientAndCheckRevisions() throws Exception {
    nats().keyValueManagement().create(KeyValueConfiguration.builder("b").build());
    KeyValue bucket = nats().keyValue("b");
    call("GET kv/b/a/k", "").is(404);
    call("PUT kv/b/a/k", "", "If-Match: *").is(412);
    String one = call("PUT kv/b/a/k", "one", "If-None-Match: *").is(200).headers().get("ETag");
    assertTrue(one.matches("\"1-\\w+\""), one);
    assertEquals("one", bucket.get("a/k").getValueAsString());
    bucket.put("a/k", "two");
    assertEquals("two", call("GET kv/b/a/k", "", "If-None-Match: " + one).is(200).body());
    call("GET kv/b/a/k", "", "If-None-Match: " + one + ", W/" + one.replace("1-", "2-")).is(304);
    for (String stale :
        List.of("If-None-Match: *", "If-Match: \"1\"", "If-Match: W/\"2\"", "If-Match: \"0\"")) {
      call("PUT kv/b/a/k", "", stale).is(412);
      call("DELETE kv/b/a/k", "", stale).is(412);
    }
    call("DELETE kv/b/a/k", "", "If-Match: \"1\", \"2\"").is(204);
    assertNull(bucket.get("a/k"));
    call("GET kv/b/a/k", "").is(404);
    List<HttpPeer> rivals = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      rivals.add(open().begin("PUT kv/b/a/k", 0, "If-None-Match: *"));
    }
    List<Integer> statuses = new ArrayList<>();
    for (HttpPeer rival : rivals) {
      statuses.add(rival.answer().status());
    }
    assertEquals(List.of(200, 412, 412, 412), statuses.stream().sorted().toList());
    for (String method : List.of("GET", "PUT", "DELETE")) {
      call(method + " kv/none/k", "").is(404);
    }
    api("STREAM.CREATE.KV_old", "{'name':'KV_old','subjects':['$KV.old.>']}");
    call("PUT kv/old/k", "{}", "Content-Type: application/json").is(200);
    assertEquals(
        "application/json", call("GET kv/old/k", "").is(200).headers().get("Content-Type"));
  }

  @Test
  void shouldReadAMirrorAndWriteToItsOrigin() throws Exception {
    api("STREAM.CREATE.KV_b", "{'name':'KV_b','subjects':['$KV.b.>']}");
    api("STREAM.CREATE.KV_m", "{'name':'KV_m','mirror':{'name':'KV_b'}}");
    call("PUT kv/b/k", "v").is(200);
    assertEquals(1, events("streams/KV_m").data().number("seq"));
    assertEquals("v", call("GET kv/m/k", "").is(200).body());
    call("PUT kv/m/k", "second").is(200);
    call("PUT kv/m/k", "third", "If-Match: *").is(200);
    call("PUT kv/m/k", "stale", "If-Match: \"2\"").is(412);
    assertEquals("third", call("GET kv/b/k", "").is(200).body());
    call("DELETE kv/m/k", "").is(204);
    call("GET kv/b/k", "").is(404);
    assertTrue(call("POST streams/KV_m/$KV.b.k", "").is(409).body().contains("KV_b"));
  }
}
