package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Shard;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gets that the requester's thread answers for an idle replica, without a round of its shard. */
@Tag("slow")
class GuestGetsTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, SimulatedCluster.stream().build(), new GroupHost.Limits(0, 500));
  private final CompletableFuture<Message> answer = new CompletableFuture<>();
  private SimulatedServer leader;

  @BeforeEach
  void storeAMessage() {
    cluster.found(3);
    cluster.awaitHealth();
    clients.publish();
    world.await("its PubAck", () -> clients.stored().size() == 1);
    cluster.awaitHealth();
    leader = cluster.leader().orElseThrow();
    CompletableFuture<Message> cached = new CompletableFuture<>();
    clients.request("$JS.API.DIRECT.GET.S.s.0", "", "", cached::complete);
    world.await(cached);
    world.await("an idle shard", leader.shard()::answerFromCache);
    world.subscribe(clients, "answer", reply -> answer.complete(reply.copy()));
  }

  private boolean getAsGuest(SimulatedServer server) {
    Shard shard = server.shard();
    assertTrue(shard.answerFromCache(), "the shard is idle");
    Junction junction = shard.queues().junction(server.stream().orElseThrow().number());
    junction.pass(
        Junction.Kind.GET, Message.of("$JS.API.DIRECT.GET.S.s.0", "answer", null, new byte[0]));
    junction.flush();
    return shard.answerFromCache();
  }

  @Test
  void answersWithinTheLease() {
    leader.pause(60 * SECOND);
    assertTrue(getAsGuest(leader));
    assertEquals("m0", new String(world.await(answer).payload(), UTF_8));
  }

  @Test
  void givesNoValueFromAFrozenLeaderThatWasReplaced() {
    leader.pause(20 * SECOND);
    world.await(
        "a successor", () -> cluster.leader().filter(now -> !now.equals(leader)).isPresent());
    assertTrue(leader.stream().orElseThrow().decides(), "it has noticed nothing");
    assertFalse(getAsGuest(leader));
    assertEquals("NATS/1.0 503", HeaderBlock.of(world.await(answer)).strip());
  }
}
