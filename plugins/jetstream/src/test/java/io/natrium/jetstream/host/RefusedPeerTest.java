package io.natrium.jetstream.host;

import static io.natrium.shared.raft.Simulator.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.Peers;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a server does with the heartbeats of a release before 0.7.0. */
@Tag("slow")
class RefusedPeerTest {
  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final ImpatienceScenario run = new ImpatienceScenario(world, 3, 3);
  private final List<SimulatedServer> servers = List.copyOf(run.cluster.servers());
  private final SimulatedServer own = servers.get(0);
  private final Peers peers = own.host.cluster.peers();

  private void beatAsAnOldServer(String name, int seconds) {
    byte[] beat =
        "{\"name\":\"%s\",\"protocol\":1,\"features\":[\"natrium.standby\"]}"
            .formatted(name)
            .getBytes(UTF_8);
    for (int i = 0; i < seconds; i++) {
      world.sendTo(own, Message.of("$JSC.NATRIUM._.BEAT", null, null, beat));
      world.pass(SECOND);
    }
  }

  @Test
  void staysHealthyBesideItWhileItHasALeader() {
    beatAsAnOldServer("old", 3);
    assertTrue(peers.isRefused(Peer.idOf("old")));
    assertEquals(3, peers.online().size());
    assertFalse(peers.own().isLeaving());
    assertEquals(Optional.empty(), own.host.problem());
    world.pass(6 * SECOND);
    assertEquals(Optional.empty(), peers.refusal(), "it has stopped");
  }

  @Test
  void namesItAsTheCauseOfAMissingLeader() {
    run.stop(servers.get(1));
    run.stop(servers.get(2));
    String name = servers.get(1).name();
    beatAsAnOldServer(name, 15);
    assertFalse(peers.isOnline(Peer.idOf(name)));
    assertTrue(peers.own().isLeaving(), "an old meta leader must place nothing here");
    String problem = own.host.problem().orElseThrow().toString();
    assertTrue(problem.contains("refuses server " + name + ", which runs"), problem);
    assertTrue(problem.contains(Peers.UPGRADE_REMEDY), problem);
  }
}
