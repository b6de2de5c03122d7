package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas whose reads fail or whose messages are corrupt, on simulated servers. */
@Tag("slow")
class UnreadableReplicaTest {

  private static final long SECOND = SimulatedWorld.SECOND;
  private static final int MESSAGES = 40;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private SimulatedCluster cluster;

  private void found(Retention retention) {
    cluster =
        new SimulatedCluster(
            world,
            SimulatedCluster.stream().retention(retention).build(),
            new GroupHost.Limits(0, 500));
    cluster.found(3);
    SimulatedServer leader = leader();
    world.await(
        leader.ask(
            leader.consumers.create(
                "S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
    IntStream.range(0, MESSAGES).forEach(any -> clients.publish());
    world.await("acknowledgements", () -> clients.stored().size() == MESSAGES);
    cluster.awaitHealth();
  }

  private SimulatedServer leader() {
    world.await("a leader", () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private void pullFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      clients.pull();
      world.pass(SECOND);
    }
  }

  private void corrupt(SimulatedServer server, long sequence) {
    server.store.damage(clients.stored().get(sequence));
    server.store.scrub();
  }

  private void assertAllHave(Map<Long, String> messages) {
    cluster.awaitHealth();
    cluster.members().forEach(each -> assertEquals(messages, each.messages(), each.name()));
  }

  @Test
  void losesNothingWhileReadsFailOnAllServers() {
    found(Retention.WORKQUEUE);
    cluster.members().forEach(each -> each.store.isUnreadable = true);
    pullFor(30);
    cluster.members().forEach(each -> each.store.isUnreadable = false);

    assertEquals(Set.of(), clients.delivered());
    assertAllHave(clients.stored());
    pullFor(5);
    assertEquals(clients.stored().keySet(), clients.delivered());
    cluster.members().forEach(each -> assertEquals(List.of(), each.heldElections));
  }

  @Test
  void handsOverToAServerThatCanRead() {
    found(Retention.LIMITS);
    SimulatedServer unreadable = leader();
    unreadable.store.isUnreadable = true;

    pullFor(8);

    assertNotEquals(unreadable, leader());
    assertEquals(clients.stored().keySet(), clients.delivered());
  }

  @Test
  void waitsForAPeerThatCannotReadWhatTheNextLeaderLacks() {
    found(Retention.LIMITS);
    List<SimulatedServer> members = cluster.members();
    for (int i = 0; i < members.size(); i++) {
      members.get(i).store.probe.readError = new IOException("Input/output error");
      corrupt(members.get(i), i + 1);
    }
    world.pass(30 * SECOND);
    assertTrue(cluster.leader().isEmpty());
    members.forEach(each -> each.store.probe.readError = null);

    assertAllHave(clients.stored());
  }

  @Test
  void collectsMessagesOfWhichAStartKnowsOnlyTheNumber() {
    found(Retention.LIMITS);
    world.await(leader().ask(leader().streams.deleteMessage("S", 20, false)));
    clients.stored().remove(20L);
    cluster.awaitHealth();
    List<SimulatedServer> members = cluster.members();
    members.forEach(SimulatedServer::checkpointNow);
    members.forEach(SimulatedServer::crash);
    long[] damaged = {1, 21, MESSAGES};
    for (int i = 0; i < members.size(); i++) {
      members.get(i).store.damage(clients.stored().get(damaged[i]));
      cluster.start(members.get(i).name(), members.get(i).store);
    }
    assertAllHave(clients.stored());
  }

  @Test
  void sendsNoSnapshotWithHolesWhileItCannotRead() {
    found(Retention.LIMITS);
    cluster.members().forEach(each -> each.store.isUnreadable = true);
    SimulatedServer leader = leader();
    SimulatedServer wiped =
        cluster.members().stream().filter(each -> each != leader).findFirst().orElseThrow();
    wiped.crash();
    cluster.start(wiped.name(), new SimulatedStore(world));
    world.pass(20 * SECOND);

    cluster.members().forEach(each -> each.store.isUnreadable = false);

    assertAllHave(clients.stored());
  }

  @Test
  void goesOnFromADamagedReplicaOnlyIfThatIsAllowedAndReportsIt() {
    found(Retention.LIMITS);
    for (SimulatedServer each : cluster.members()) {
      each.allowsUncleanElection = false;
      corrupt(each, 7);
    }
    world.pass(30 * SECOND);
    assertTrue(cluster.leader().isEmpty());

    cluster.members().forEach(each -> each.allowsUncleanElection = true);

    clients.stored().remove(7L);
    assertAllHave(clients.stored());
    assertEquals(
        List.of(new UncleanElection("G", "A", "S", List.of(7L), MESSAGES)),
        cluster.members().stream()
            .flatMap(each -> each.heldElections.stream())
            .distinct()
            .toList());
  }

  @Test
  void beginsToLeadAWorkQueueWithoutReadingItsBacklog() {
    found(Retention.WORKQUEUE);
    SimulatedServer former = leader();
    world.await(former.ask(former.consumers.delete("S", "C")));
    for (String key : List.of("0", "1")) {
      ConsumerConfig filtered =
          SimulatedClients.worker().toBuilder()
              .name("C" + key)
              .durableName("C" + key)
              .filterSubject("s." + key)
              .build();
      world.await(
          former.ask(former.consumers.create("S", filtered, AccountConsumers.Action.ANY, 0)));
    }
    String pull = "$JS.API.CONSUMER.MSG.NEXT.S.C1";
    world.publish(clients, pull, Message.of(pull, "worker", null, "100".getBytes(UTF_8)));
    world.pass(SECOND);
    assertEquals(MESSAGES / 5, clients.delivered().size());
    cluster.members().forEach(each -> each.store.probe.reads = 0);

    world.await(former.ask(former.group().orElseThrow().transferLeadership("")));

    assertNotEquals(former, leader());
    assertEquals(0, leader().store.probe.reads);
  }

  @Test
  void replacesADamagedMessageThatIsStillCached() {
    found(Retention.LIMITS);
    SimulatedServer damaged = leader();
    assertEquals(clients.stored(), damaged.messages());
    corrupt(damaged, 7);
    world.pass(SECOND);
    cluster.awaitHealth();
    assertTrue(damaged.store.disk.contains("Nats-Msg-Id: " + clients.stored().get(7L) + "\r\n"));
  }
}
