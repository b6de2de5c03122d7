package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.NatsServerTest;
import io.natrium.junit.UsePlugin;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.Task;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NatsServerTest(
    cluster = 3,
    config = "jetstream {}",
    plugins = @UsePlugin(id = "jetstream", type = JetStreamPlugin.class))
@Tag("slow")
class ClusterApiTest {

  private final ClusterApi api;

  ClusterApiTest(ClusterUnderTest cluster) {
    api = new ClusterApi(cluster);
  }

  @Test
  void shouldServeAStreamAndItsConsumersThroughEveryServer() {
    for (int replicas = 1; replicas <= 3; replicas++) {
      String name = "R" + replicas;
      JsonObject created = ok(api.create(0, name, "'num_replicas':" + replicas));
      assertEquals(replicas - 1, created.object("cluster").objects("replicas").size());
      ok(
          api.ask(
              1,
              "CONSUMER.CREATE." + name + ".C",
              "{'stream_name':'" + name + "','config':{'durable_name':'C'}}"));
      for (int server = 0; server < 3; server++) {
        assertEquals(server + 1, api.publish(server, name));
        assertEquals(
            server + 1, api.ask(server, "CONSUMER.INFO." + name + ".C", "").number("num_pending"));
        assertTrue(api.ask(server, "STREAM.NAMES", "").texts("streams").contains(name));
      }
      assertEquals(
          2,
          ok(api.update(2, name, "'max_msgs':2,'num_replicas':" + replicas))
              .object("state")
              .number("messages"));
      assertEquals(
          1, api.ask(0, "STREAM.LIST", "{'subject':'" + name + "'}").objects("streams").size());
      ok(api.ask(1, "STREAM.DELETE." + name, ""));
      assertEquals(10059, code(api.info(1, name)));
    }
  }

  @Test
  void shouldGetALargeMessageThroughEveryServer() {
    String payload = "0123456789\n".repeat(20_000);
    ok(api.create(0, "LARGE", "'num_replicas':1"));
    ok(api.request(0, Grant.GLOBAL_ACCOUNT, "LARGE", "", payload));
    for (int server = 0; server < 3; server++) {
      JsonObject found = ok(api.ask(server, "STREAM.MSG.GET.LARGE", "{'seq':1}")).object("message");
      assertTrue(payload.equals(new String(Base64.getDecoder().decode(found.text("data")), UTF_8)));
    }
    ok(api.ask(0, "STREAM.DELETE.LARGE", ""));
  }

  @Test
  void shouldAnswerOnceThoughOtherServersSeeTheRequest(InternalClient client) {
    try (InternalClient spy = api.cluster().server(1).server().client()) {
      AtomicInteger seen = new AtomicInteger();
      spy.subscribe("$JS.API.STREAM.INFO.ONCE", null, message -> seen.incrementAndGet());
      AtomicInteger answers = new AtomicInteger();
      client.subscribe("answers", null, message -> answers.incrementAndGet());
      AtomicInteger asked = new AtomicInteger();
      Await.until(
          "another server sees requests",
          () -> {
            asked.incrementAndGet();
            client.publish(Message.of("$JS.API.STREAM.INFO.ONCE", "answers", null, new byte[0]));
            Await.until("the answer comes", () -> answers.get() >= asked.get());
            return seen.get() >= 20;
          });
      assertEquals(asked.get(), answers.get());
    }
  }

  @Test
  void shouldShowAnUpdateToWhoeverHasGotItsAdvisory() throws Exception {
    for (int server = 0; server < 3; server++) {
      String name = "TOLD" + server;
      ok(api.create(server, name, "'num_replicas':3"));
      try (InternalClient client = api.cluster().server(server).server().client()) {
        BlockingQueue<Long> shown = new LinkedBlockingQueue<>();
        client.subscribe(
            "info." + name,
            null,
            info ->
                shown.add(
                    JsonObject.read(new String(info.payload(), UTF_8))
                        .object("config")
                        .number("max_msgs")));
        Message request =
            Message.of("$JS.API.STREAM.INFO." + name, "info." + name, null, new byte[0]);
        client.subscribe(
            "$JS.EVENT.ADVISORY.STREAM.UPDATED." + name, null, advisory -> client.publish(request));
        for (long max = 1; max <= 30; max++) {
          ok(api.update(server, name, "'num_replicas':3,'max_msgs':" + max));
          assertEquals(max, shown.poll(30, TimeUnit.SECONDS));
        }
      }
      ok(api.ask(server, "STREAM.DELETE." + name, ""));
    }
  }

  @Test
  void shouldGiveASubjectToOneOfSeveralStreamsThatAskAtOnce() throws Exception {
    List<Task<JsonObject>> requests =
        IntStream.range(0, 3)
            .mapToObj(
                server -> Task.of(() -> api.create(server, "RACE" + server, "'subjects':['race']")))
            .toList();
    List<Long> codes = new ArrayList<>();
    for (Task<JsonObject> request : requests) {
      codes.add(code(request.join()));
    }
    codes.sort(null);
    assertEquals(List.of(0L, 10065L, 10065L), codes);
  }

  @Test
  void shouldRejectWhatTheClusterCannotDo() {
    assertEquals(10005, code(api.create(0, "FIVE", "'num_replicas':5")));
    ok(api.create(0, "FULL", "'num_replicas':3"));
    assertEquals(10058, code(api.create(1, "FULL", "'num_replicas':1")));
    assertEquals(10075, code(api.ask(1, "STREAM.PEER.REMOVE.FULL", "{'peer':'test-1'}")));
    assertEquals(10040, code(api.ask(1, "STREAM.PEER.REMOVE.FULL", "{'peer':'nobody'}")));
    assertEquals(10129, code(api.ask(2, "STREAM.CANCEL_MOVE.FULL", "")));
    assertEquals(10123, code(api.update(2, "FULL", "'placement':{'tags':['a']}")));
    assertEquals(10044, code(api.system(0, "SERVER.REMOVE", "{'peer':'nobody'}")));
  }

  @Test
  void shouldKeepMessagesAndConsumersWhileItScales() {
    ok(api.create(0, "SCALE", "'num_replicas':1"));
    ok(
        api.ask(
            0, "CONSUMER.CREATE.SCALE.C", "{'stream_name':'SCALE','config':{'durable_name':'C'}}"));
    long stored = api.publish(0, "SCALE");
    for (int replicas : List.of(3, 1, 2)) {
      ok(api.update(1, "SCALE", "'num_replicas':" + replicas));
      Await.until(
          "it has " + replicas + " replicas", () -> api.settled(1, "SCALE").size() == replicas);
      assertEquals(++stored, api.publish(2, "SCALE"));
      assertEquals(stored, api.ask(2, "CONSUMER.INFO.SCALE.C", "").number("num_pending"));
    }
  }

  @Test
  void shouldReportTheReplicasThatAConsumerAskedForAndScaleThem() {
    ok(api.create(0, "OWN", "'num_replicas':3"));
    assertEquals(
        2,
        ok(api.durable("OWN", "THREE", "'num_replicas':3"))
            .object("cluster")
            .objects("replicas")
            .size());
    JsonObject watcher = ok(api.ask(0, "CONSUMER.CREATE.OWN", "{'stream_name':'OWN','config':{}}"));
    for (JsonObject one : List.of(ok(api.durable("OWN", "ONE", "'num_replicas':1")), watcher)) {
      assertEquals(Set.of("name", "leader"), one.object("cluster").members().keySet());
    }
    ok(api.update(0, "OWN", "'num_replicas':2"));
    assertEquals(
        2, api.ask(0, "CONSUMER.INFO.OWN.THREE", "").object("config").number("num_replicas"));
  }

  @Test
  void shouldHandAStreamToThePreferredServerAndTellIt() {
    ok(api.create(0, "STEP", "'num_replicas':3"));
    int next = api.settled(0, "STEP").get(1);
    try (InternalClient client = api.cluster().server(next).server().client()) {
      Set<String> elected = ConcurrentHashMap.newKeySet();
      client.subscribe(
          "$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.STEP",
          null,
          message ->
              elected.add(JsonObject.read(new String(message.payload(), UTF_8)).text("leader")));
      Await.until(
          "the preferred server is elected",
          () -> {
            api.ask(
                0,
                "STREAM.LEADER.STEPDOWN.STEP",
                "{'placement':{'preferred':'test-" + next + "'}}");
            return elected.contains("test-" + next);
          });
    }
  }

  @Test
  void shouldSendDeadLettersToAStreamOnAnotherServer(InternalClient client) {
    ok(api.create(0, "DEAD", "'num_replicas':1")); // first, so the server of JOBS knows it
    ok(api.create(0, "JOBS", "'num_replicas':1"));
    if (api.settled(0, "JOBS").equals(api.settled(0, "DEAD"))) {
      ok(api.system(0, "ACCOUNT.STREAM.MOVE.$G.DEAD", "{}"));
      api.settled(0, "DEAD");
    }
    ok(
        api.ask(
            0,
            "CONSUMER.CREATE.JOBS.C",
            "{'stream_name':'JOBS','config':{'durable_name':'C','deliver_subject':'work','ack_policy':'explicit',"
                + "'ack_wait':1000000,'max_deliver':1,'metadata':{'natrium.dead_letter':'DEAD'}}}"));
    client.subscribe("work", null, message -> {});
    api.publish(0, "JOBS");
    Await.until(
        "the letter is stored", () -> api.info(0, "DEAD").object("state").number("messages") == 1);
  }

  @Test
  void shouldJudgeAStreamAlikeOnEveryServer() {
    ok(api.create(0, "BRIMMING", "'num_replicas':3,'discard':'new','max_msgs':1"));
    api.publish(0, "BRIMMING");
    String leader = ok(api.info(0, "BRIMMING")).object("cluster").text("leader");
    for (int server = 0; server < 3; server++) {
      int asked = server;
      Await.until(
          "it names the leader and the symptom",
          () -> {
            JsonObject row =
                api.document(asked, "STREAMZ", "{'stream':'BRIMMING'}")
                    .objects("streams")
                    .getFirst();
            return row.object("cluster").text("leader").equals(leader)
                && row.objects("symptoms").stream()
                    .map(one -> one.text("kind"))
                    .toList()
                    .equals(List.of("full"));
          });
    }
    JsonObject info =
        api.request(
            0,
            "$G",
            "$JS.API.STREAM.INFO.BRIMMING",
            "NATS/1.0\r\nNatrium-Symptoms: true\r\n\r\n",
            "");
    assertEquals("max_msgs", info.objects("symptoms").getFirst().text("name"));
    assertFalse(api.info(0, "BRIMMING").has("symptoms"));
  }

  @Test
  void shouldLeaveARequestForTheLeaderToTheLeader() {
    JsonObject answer =
        api.request(0, "$SYS", "$SYS.REQ.SERVER.PING.JSZ", "", "{'leader_only':true}");
    assertEquals(
        answer.object("server").text("name"),
        answer.object("data").object("meta_cluster").text("leader"));
  }

  @Test
  void shouldCallANewStreamHealthy() throws Exception {
    for (int i = 0; i < 5; i++) {
      String name = "NEW" + i;
      Task<JsonObject> creation = Task.of(() -> api.create(0, name, "'num_replicas':3"));
      for (int probe = 0; probe < 15; probe++) {
        String error = api.document(probe % 3, "HEALTHZ").text("error");
        assertFalse(error.contains(name), error);
      }
      ok(creation.join());
      ok(api.ask(0, "STREAM.DELETE." + name, ""));
    }
  }

  @Test
  void shouldKnowConsumersAtEveryReplica() {
    ok(api.create(0, "PARCELS", "'num_replicas':3,'retention':'interest'"));
    ok(api.durable("PARCELS", "C", "'ack_policy':'explicit'"));
    for (int i = 0; i < 3; i++) {
      int server = i;
      Await.until("the consumer is healthy", () -> health(server, "C").text("status").equals("ok"));
      assertTrue(health(server, "OTHER").text("error").contains("not found"));
    }
  }

  private JsonObject health(int server, String consumer) {
    return api.document(
        server, "HEALTHZ", "{'account':'$G','stream':'PARCELS','consumer':'" + consumer + "'}");
  }
}
