package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.shared.raft.GroupHost;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams whose leader hears no majority. */
@Tag("slow")
class LostMajorityTest {
  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world, SimulatedCluster.stream().build(), new GroupHost.Limits(1 << 20, 4000));

  @Test
  void outwaitsTheLeaseOfALeaderThatItGivesUp() {
    cluster.found(2);
    world.cuts.addAll(List.of("ab", "ba"));
    cluster.server("b").crash();
    cluster.start("b", cluster.server("b").store);
    SimulatedServer survivor = cluster.server("b");
    world.await(survivor.ask(survivor.group().orElseThrow().forceMembers(List.of("b"))));
    world.await("its lease", () -> survivor.stream().orElseThrow().isLatest());
    assertFalse(cluster.server("a").stream().orElseThrow().isLatest());
  }

  @Test
  void delaysNoOtherStream() {
    for (int i = 0; i < 6; i++) {
      cluster.found(
          SimulatedCluster.stream()
              .name("L" + i)
              .subjects(List.of("lost." + i))
              .numReplicas(2)
              .build(),
          "L" + i);
    }
    cluster.found(3);
    SimulatedServer server = cluster.server("a");
    world.await(
        server.ask(
            server.streams.create(
                SimulatedCluster.stream().name("ONE").subjects(List.of("one")).build())));
    cluster.server("b").crash();
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 24; i++) {
      clients.request("lost." + i / 4, "", large, answer -> {});
      world.pass(50 * MILLISECOND);
    }

    List<String> answers = new ArrayList<>();
    for (String subject : List.of("s.1", "one")) {
      clients.request(
          subject,
          "",
          "y".repeat(10_000),
          answer -> answers.add(new String(answer.payload(), UTF_8)));
      world.pass(100 * MILLISECOND);
    }
    clients.request(
        "$JS.API.DIRECT.GET.S.s.1",
        "",
        "",
        answer -> answers.add(answer.payloadLength() + " bytes"));
    world.pass(100 * MILLISECOND);

    assertEquals(
        List.of("{\"stream\":\"S\",\"seq\":1}", "{\"stream\":\"ONE\",\"seq\":1}", "10000 bytes"),
        answers);
    assertEquals(14 << 20, server.shard().log().waiting(), 2 << 20, "bytes that await a quorum");
  }
}
