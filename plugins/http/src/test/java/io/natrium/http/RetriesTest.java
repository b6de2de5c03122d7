package io.natrium.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.StateDirectory;
import io.natrium.testkit.Await;
import io.nats.client.api.ObjectMeta;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RetriesTest extends HttpFixture {
  private static final String ID = "Idempotency-Key: one";
  private static final String USERS =
      JETSTREAM
          + "no_auth_user: admin\nauthorization { users: [{user: admin, password: a}, {user: ann, password: a, permissions { publish: \"$KV.>\" }}] }";

  @BeforeEach
  void startServer() throws Exception {
    start("idempotency_headers: [X-GitHub-Delivery]", USERS);
  }

  private void objects(String name, String more) {
    api(
        "STREAM.CREATE.OBJ_" + name,
        "{'name':'OBJ_"
            + name
            + "','subjects':['$O."
            + name
            + ".C.>','$O."
            + name
            + ".M.>'],'discard':'new','allow_direct':true,'allow_rollup_hdrs':true"
            + more
            + '}');
  }

  @Test
  void shouldDoEachWriteOnceWhateverFollowsIt() throws Exception {
    bucket("b", ",'max_msgs_per_subject':1");
    objects("o", "");
    objects("v", ",'metadata':{'natrium.versions':'3'}");
    int count = 0;
    for (String place : List.of("kv/b/", "objects/o/", "objects/v/")) {
      for (String method : List.of("PUT ", "DELETE ")) {
        for (String condition :
            List.of("X: none", "If-Match: *", "If-Match: TAG", "If-None-Match: \"0\"")) {
          for (String later : List.of("GET ", "PUT ", "DELETE ")) {
            String path = place + count++;
            String[] headers = {
              ID, condition.replace("TAG", call("PUT " + path, "first").headers().get("ETag"))
            };
            int status = method.equals("PUT ") ? 200 : 204;
            assertFalse(
                call(method + path, "retried", headers).is(status).body().contains("duplicate"));
            call(later + path, "later");
            String before = call("GET " + path, "").body();
            long stored = messages("OBJ_o") + messages("OBJ_v");
            assertEquals(
                status == 200,
                call(method + path, "retried", headers)
                    .is(status)
                    .body()
                    .contains("\"duplicate\":true"));
            assertEquals(before, call("GET " + path, "").body());
            assertEquals(stored, messages("OBJ_o") + messages("OBJ_v"));
          }
        }
      }
      String path = place + "scoped";
      call("PUT " + path, "", ID, "If-Match: *").is(412);
      String tag = call("PUT " + path, "v", ID, "If-None-Match: *").headers().get("ETag");
      assertEquals(
          tag, call("PUT " + path, "v", ID, "If-None-Match: *").is(200).headers().get("ETag"));
      call("DELETE " + path, "", ID).is(204);
      call("GET " + path, "").is(404);
    }
  }

  @Test
  void shouldRestoreAndDeleteVersionsOnce() throws Exception {
    objects("v", ",'metadata':{'natrium.versions':'9'}");
    call("PUT objects/v/n", "one").is(201);
    call("PUT objects/v/n", "two").is(200);
    call("PUT objects/v/n@restore=3", "", ID).is(201);
    call("DELETE objects/v/n@versions", "", ID).is(204);
    call("PUT objects/v/n", "three").is(200);
    server.close();
    startServer();
    call("PUT objects/v/n@restore=3", "", ID).is(200);
    call("DELETE objects/v/n@versions", "", ID).is(204);
    assertEquals("three", call("GET objects/v/n", "").body());
    assertEquals("one", call("GET objects/v/n@version=3", "").body());
  }

  @Test
  void shouldNeedNoRoomForADuplicate() throws Exception {
    objects("o", ",'max_bytes':400000");
    String large = "x".repeat(300_000);
    String digest = call("PUT objects/o/n", large, ID).is(201).json().text("digest");
    call("PUT objects/o/n", large, ID).is(200);
    call("DELETE objects/o/n", "").is(204);
    call("PUT objects/o/other", large).is(201);
    assertEquals(digest, call("PUT objects/o/n", large, ID).is(200).json().text("digest"));
    call("GET objects/o/n", "").is(404);
  }

  @Test
  void shouldTakeTheKeyFromAConfiguredHeader() throws Exception {
    api("STREAM.CREATE.S", "{'name':'S'}");
    for (String delivery : List.of("a", "a", "b", "", "")) {
      call("POST streams/S/S", "", "x-github-delivery: " + delivery).is(200);
    }
    call("POST streams/S/S", "", "x-github-delivery: a", ID).is(200);
    assertEquals(5, messages("S"));
  }

  @Test
  void shouldRefuseATtlOnlyWhereAnOlderValueCouldReturn() throws Exception {
    String hour = "Nats-TTL: 1h";
    bucket("one", ",'allow_msg_ttl':true,'max_msgs_per_subject':1");
    bucket("aged", ",'allow_msg_ttl':true,'max_msgs_per_subject':5,'max_age':600000000000");
    bucket("b", ",'allow_msg_ttl':true,'max_msgs_per_subject':5");
    for (String name : List.of("one", "aged", "b")) {
      call("PUT kv/" + name + "/k", "old").is(200);
    }
    call("PUT kv/one/k", "", hour, HttpPeer.basic("ann:a")).is(200);
    call("PUT kv/aged/k", "", "Nats-TTL: 1").is(400);
    call("PUT kv/aged/k", "", hour).is(200);
    for (String other :
        List.of("X: y", "If-Match: *", "If-Match: 1", "Nats-Expected-Last-Subject-Sequence: 1")) {
      call("PUT kv/b/k", "", hour, other).is(400);
    }
    assertEquals(1, messages("KV_b"));
    call("PUT kv/b/k", "", "Nats-TTL: never").is(200);
    call("DELETE kv/b/k", "").is(204);
    call("PUT kv/b/k", "after a delete", hour, ID).is(200);
    call("PUT kv/b/k", "renewed", hour).is(200);
    call("PUT kv/b/k", "shortened", "Nats-TTL: 1m").is(400);
    call("PUT kv/b/k", "for good").is(200);
    assertTrue(call("PUT kv/b/k", "after a delete", hour, ID).is(200).json().flag("duplicate"));
    call("PUT kv/b/k", "alone", hour, "Nats-Rollup: sub").is(200);
    call("PUT kv/b/new", "", hour).is(200);
  }

  @Test
  void shouldFindTheRecordsOfUploadsInTheStateDirectory() throws Exception {
    objects("o", "");
    String killed = "1".repeat(32);
    call("POST streams/OBJ_o/$O.o.C." + killed, "x").is(200);
    Path state = folder.resolve("state");
    Path records = Files.createDirectories(state.resolve("http-uploads"));
    Files.writeString(
        records.resolve(killed), "{\"account\":\"$G\",\"domain\":\"\",\"bucket\":\"o\"}\n");
    server.close();
    ServerPlugin offering =
        new ServerPlugin() {
          @Override
          public void declare(Declaration declaration) {
            declaration.provides(StateDirectory.class);
          }

          @Override
          public void start(PluginContext started) {
            context = started;
            started.publish(StateDirectory.class, () -> state);
          }
        };
    start("", USERS, offering);
    Await.until("the record is settled", () -> records.toFile().list().length == 0);
    assertEquals(0, messages("OBJ_o"));
  }

  @Test
  void shouldPurgeWhatAKilledServerLeftAndNothingElse() throws Exception {
    objects("o", ",'max_bytes':400000");
    String renamed =
        call("PUT objects/o/a", "kept").is(201).headers().get("ETag").replace("\"", "");
    nats().objectStore("o").updateMeta("a", ObjectMeta.objectName("b"));
    String killed = "1".repeat(32);
    String inDoubt = "2".repeat(32);
    call("POST streams/OBJ_o/$O.o.C." + killed, "x".repeat(300_000)).is(200);
    call("POST streams/OBJ_o/$O.o.C." + inDoubt, "x").is(200);
    call("POST streams/OBJ_o/$O.o.C." + "3".repeat(32), "of another client").is(200);
    server.close();
    Path records = folder.resolve("http-uploads");
    String record = "{\"account\":\"$G\",\"domain\":\"\",\"bucket\":\"o\"}\n";
    Files.writeString(records.resolve(killed), record);
    Files.writeString(records.resolve(renamed), record);
    Files.writeString(records.resolve(inDoubt), record + "committing\n");
    Files.writeString(records.resolve("4".repeat(32)), "{\"acc");
    startServer();
    call("PUT objects/o/n", "x".repeat(300_000)).is(201);
    Await.until("the records are settled", () -> records.toFile().list().length == 0);
    assertEquals("kept", call("GET objects/o/b", "").is(200).body());
    assertEquals(2 + 2 + 4, messages("OBJ_o"));
  }
}
