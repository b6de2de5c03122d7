package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SIGTERM closes the server, which first hands its leaderships to the others. */
class PlannedStopTest {

  @Test
  void shouldLeaveOtherLeadersBehind() {
    try (ClusterApi api = ClusterApi.start(3, number -> "jetstream { raft_heartbeat: \"2s\" }")) {
      ok(api.create(0, "ORDERS", "'num_replicas':3"));
      assertEquals(1, api.publish(0, "ORDERS"));
      int leader = api.settled(0, "ORDERS").get(0);
      String name = "test-" + leader;
      String move = "{'placement':{'preferred':'" + name + "'}}";
      if (!metaLeader(api, leader).equals(name)) {
        ok(api.system(leader, "META.LEADER.STEPDOWN", move));
      }
      int survivor = (leader + 1) % 3;
      Await.until(name + " leads the meta group", () -> metaLeader(api, survivor).equals(name));

      api.cluster().server(leader).stop();

      // Without the handover, the survivors follow the old leader until their election timeout.
      int other = (leader + 2) % 3;
      List<String> old = List.of(name, name);
      assertNotEquals(old, List.of(metaLeader(api, survivor), metaLeader(api, other)));
      assertNotEquals(old, List.of(streamLeader(api, survivor), streamLeader(api, other)));
      assertEquals(2, api.publish(survivor, "ORDERS"));
    }
  }

  private static String metaLeader(ClusterApi api, int server) {
    return api.document(server, "JSZ").object("meta_cluster").text("leader");
  }

  /** What a server believes, without asking the leader. */
  private static String streamLeader(ClusterApi api, int server) {
    String id = api.cluster().server(server).server().identity().id();
    String subject = "$SYS.REQ.SERVER." + id + ".JSZ";
    JsonObject document =
        api.request(server, "$SYS", subject, "", "{'accounts':true,'streams':true}");
    JsonObject account =
        document.object("data").objects("account_details").stream()
            .filter(each -> each.text("name").equals("$G"))
            .findFirst()
            .orElseThrow();
    return account.objects("stream_detail").get(0).object("cluster").text("leader");
  }
}
