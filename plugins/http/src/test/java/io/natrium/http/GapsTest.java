package io.natrium.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GapsTest extends HttpFixture {
  private static final String USERS =
      JETSTREAM
          + "no_auth_user: admin\nauthorization { users: [{user: admin, password: a}, {user: ann, password: a, permissions { publish { deny: \"$JS.API.*.INFO.>\" } }}] }";
  private static final List<String> READERS = List.of("X: y", HttpPeer.basic("ann:a"));

  private void create(String subjects) throws IOException {
    api("STREAM.CREATE.S", "{'name':'S','subjects':['a','b'],'storage':'memory'}");
    store(subjects);
  }

  private void store(String subjects) throws IOException {
    for (int i = 0; i < subjects.length(); i++) {
      call("POST streams/S/" + subjects.charAt(i), "").is(200);
    }
  }

  /** Messages as their sequences, gaps as ranges, and uncertain ones with a question mark. */
  private static void expect(String expected, HttpPeer events) throws IOException {
    for (String each : expected.split(" ", -1)) {
      JsonObject event = events.data();
      assertEquals(
          each,
          event.has("seq")
              ? Long.toString(event.number("seq"))
              : event.number("first_seq")
                  + "-"
                  + event.number("last_seq")
                  + (event.flag("uncertain") ? "?" : ""),
          expected);
    }
  }

  @Test
  void shouldTellGapsAtTheFrontInTheMiddleAndAtTheEnd() throws Exception {
    start("", USERS);
    create("aaababbaba");
    for (int gone : new int[] {1, 2, 6, 10}) {
      api("STREAM.MSG.DELETE.S", "{'seq':" + gone + '}');
    }
    for (String user : READERS) {
      expect("3 4 5 6-6 7 8 9 10-10", events("streams/S", user));
      expect("1-2 3", events("streams/S", user, "Last-Event-ID: 0"));
      expect("2-2 3", events("streams/S?start_seq=2", user));
      expect("10-10", events("streams/S?lastEventId=9", user));
      expect("3 5 6-6? 8 10-10?", events("streams/S?filter=a", user));
      expect("2-2? 4 6-6? 7 9 10-10?", events("streams/S?filter=b", user, "Last-Event-ID: 1"));
    }
    api("STREAM.PURGE.S", "");
    HttpPeer late = events("streams/S", "Last-Event-ID: 4");
    HttpPeer fresh = events("streams/S?filter=a");
    expect("5-10", late);
    store("baba");
    expect("11 12", late);
    expect("12 14", fresh);
  }

  @Test
  void shouldSendARecreatedStreamFromItsStart() throws Exception {
    start("", USERS);
    create("aaa");
    String id =
        events("streams/S?start_seq=2")
            .event()
            .lines()
            .findFirst()
            .orElseThrow()
            .replace("id", "Last-Event-ID");
    expect("3", events("streams/S", id));
    expect("3", events("streams/S", "Last-Event-ID: 2"));
    for (String subjects : List.of("a", "aaaa")) {
      api("STREAM.DELETE.S", "");
      assertEquals(
          404, events("streams/S", id, "Accept: text/event-stream").data().number("status"));
      create(subjects);
      for (String user : READERS) {
        HttpPeer again = events("streams/S", id, user);
        assertTrue(again.event().contains("event: reset\n"));
        expect("1", again);
      }
      reload("unique_ids: false", USERS); // a marked ID counts without the option too
    }
  }

  @Test
  void shouldKeepAnETagThroughARestartButNotForAnotherBucket() throws Exception {
    start("", USERS);
    bucket("b", "");
    String tag = call("PUT kv/b/k", "old").is(200).headers().get("ETag");
    server.close();
    start("", USERS);
    call("GET kv/b/k", "", "If-None-Match: " + tag).is(304);
    api("STREAM.DELETE.KV_b", "");
    bucket("b", "");
    String next = call("PUT kv/b/k", "new").is(200).headers().get("ETag");
    for (String user : READERS) {
      assertEquals(
          next,
          call("GET kv/b/k", "", "If-None-Match: " + tag, user).is(200).headers().get("ETag"));
      call("GET kv/b/k", "", "If-None-Match: 1", user).is(200);
      call("PUT kv/b/k", "", "If-Match: " + tag, user).is(412);
    }
    call("PUT kv/b/k", "", "If-Match: " + next.replace("\"", "")).is(200);
    call("DELETE kv/b/k", "", "If-Match: 2").is(204);
  }

  @Test
  void shouldNotLetTheETagOfAMirrorMatchARecreatedOrigin() throws Exception {
    start("", USERS);
    bucket("b", "");
    api("STREAM.CREATE.KV_m", "{'name':'KV_m','mirror':{'name':'KV_b'}}");
    String first = call("PUT kv/m/k", "old").is(200).headers().get("ETag");
    api("STREAM.DELETE.KV_b", "");
    bucket("b", "");
    String second = call("PUT kv/m/k", "new").is(200).headers().get("ETag");
    call("PUT kv/m/k", "stale", "If-Match: " + first).is(412);
    call("PUT kv/m/k", "next", "If-Match: " + second).is(200);
  }

  @Test
  void shouldAnswerTheRetryOfAReplacedWriteWithAnETagThatMatchesNothing() throws Exception {
    start("", USERS);
    bucket("b", "");
    api("STREAM.CREATE.KV_m", "{'name':'KV_m','mirror':{'name':'KV_b'}}");
    call("PUT kv/m/k", "old", "Idempotency-Key: once").is(200);
    call("PUT kv/m/k", "new").is(200);
    api("STREAM.PURGE.KV_b", "{'keep':1}");
    String replaced =
        call("PUT kv/m/k", "old", "Idempotency-Key: once").is(200).headers().get("ETag");
    assertEquals("\"1-0\"", replaced);
    call("PUT kv/m/k", "stale", "If-Match: " + replaced).is(412);
    api("STREAM.DELETE.KV_b", "");
    bucket("b", "");
    call("PUT kv/m/k", "stale", "If-Match: \"0-0\"").is(412);
    call("PUT kv/m/k", "first again").is(200);
    call("PUT kv/m/k", "stale", "If-Match: " + replaced).is(412);
  }

  @Test
  void shouldFindAMirroredKeyWithoutThePermissionForInfo() throws Exception {
    start("", USERS);
    bucket("b", "");
    api("STREAM.CREATE.KV_m", "{'name':'KV_m','mirror':{'name':'KV_b'}}");
    call("PUT kv/b/k", "v").is(200);
    expect("1", events("streams/KV_m"));
    assertEquals("v", call("GET kv/m/k", "", HttpPeer.basic("ann:a")).is(200).body());
  }
}
