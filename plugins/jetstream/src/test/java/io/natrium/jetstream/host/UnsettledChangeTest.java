package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.MemberState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of a stream's servers that are reversed or interrupted before they have settled. */
@Tag("slow")
class UnsettledChangeTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private ImpatienceScenario run;
  private SimulatedServer leader;
  private List<SimulatedServer> followers;

  private void start(int servers, int replicas) {
    run = new ImpatienceScenario(world, servers, replicas);
    leader = run.leader().orElseThrow();
    followers =
        run.cluster.servers().stream()
            .filter(each -> each != leader && each.stream().isPresent())
            .toList();
  }

  private SimulatedServer metaLeader() {
    run.awaitAbsences(30 * SECOND);
    return run.operator.metaLeader().orElseThrow();
  }

  private void ask(Decision decision, SimulatedServer about) {
    world.await(run.operator.ask(metaLeader(), decision, Map.of("peer", about.name())));
  }

  /** The member of the process that runs under the name of a server. */
  private GroupStatus status(SimulatedServer server) {
    return run.cluster.server(server.name()).group().orElseThrow().status();
  }

  private long voters(SimulatedServer server) {
    return status(server).members().stream().filter(GroupStatus.Member::isVoter).count();
  }

  private void retargetScaleDown() {
    start(3, 2);
    run.stop(followers.get(0));
    run.operator.scale(metaLeader(), 1);
    run.interrupt(run.awaitOtherVoters().orElseThrow());
    world.await(run.operator.cancel(metaLeader()));
    world.await(run.operator.scale(metaLeader(), 1));
    world.pass(8 * SECOND);
  }

  private void awaitSettled() {
    world.await(
        "the end of the change",
        () -> run.operator.assignment().filter(now -> now.change().isEmpty()).isPresent());
  }

  @Test
  void waitsForTheServerThatHasGoneOnAlone() {
    retargetScaleDown();
    String follower = followers.get(0).name();
    String health = run.cluster.server(follower).host.problem().toString();
    run.check();
    assertTrue(health.contains("waits for the servers [" + leader.name() + "]"), health);
    assertEquals(follower, run.leader().orElseThrow().name());
  }

  @Test
  void reportsTheLossAndKeepsAnOrphanIfThatServerIsRemoved() {
    retargetScaleDown();
    ask(Decision.REMOVE_SERVER, leader);
    awaitSettled();
    assertEquals(1, world.coverage.count(Coverage.Event.UNCLEAN_ELECTION));
    run.check();
    assertEquals(1, run.orphans().size());
    assertEquals(1, world.coverage.count(Coverage.Event.CONFLICT_DETECTED));
  }

  @Test
  void keepsTheMessagesOfARemovedMajorityInOrphans() {
    start(5, 3);
    run.stop(followers.get(0));
    run.traffic();
    run.stop(followers.get(1));
    run.stop(leader);
    run.cluster.start(followers.get(0).name(), followers.get(0).store);
    ask(Decision.REMOVE_SERVER, leader);
    ask(Decision.REMOVE_SERVER, followers.get(1));
    awaitSettled();
    run.check();
    assertEquals(2, run.orphans().size());
  }

  /** Each leader reaches one of the two new servers first, and needs the other one too. */
  @Test
  void choosesOneOfTwoRemovedServersThatHaveEachGoneOnAlone() {
    start(5, 2);
    SimulatedServer follower = followers.get(0);
    run.stop(follower);
    ask(Decision.REMOVE_SERVER, leader);
    run.operator.ask(metaLeader(), Decision.REMOVE_SERVER, Map.of("peer", follower.name()));
    run.interrupt(run.awaitOtherVoters().orElseThrow());
    world.await("the other to go on", () -> status(follower).state() == MemberState.LEADER);
    run.stop(run.cluster.server(follower.name()));
    String metaLeader = metaLeader().name();
    String unreached =
        run.operator.assignment().orElseThrow().target().peers().stream()
            .map(SimulatedHost::named)
            .filter(name -> !name.equals(metaLeader))
            .findFirst()
            .orElseThrow();
    world.cuts.add(leader.name() + unreached);
    for (SimulatedServer rival : List.of(leader, follower)) {
      run.cluster.start(rival.name(), rival.store);
      world.await("a second voter", () -> voters(rival) == 2);
    }
    assertEquals(status(leader).term(), status(follower).term());
    world.cuts.clear();
    run.check();
  }

  @Test
  void replacesASoleVoterThatDivergesFromTheLeaderOfALaterTerm() {
    start(5, 2);
    SimulatedServer follower = followers.get(0);
    run.stop(follower);
    run.operator.scale(metaLeader(), 1);
    run.interrupt(run.awaitOtherVoters().orElseThrow());
    ask(Decision.REMOVE_SERVER, leader);
    world.await("the other to go on", () -> status(follower).state() == MemberState.LEADER);
    world.await(run.operator.scale(metaLeader(), 3));
    run.stop(run.cluster.server(follower.name()));
    for (int term = 3; term <= 4; term++) { // the other returns in term 3
      run.stop(run.cluster.server(leader.name()));
      run.cluster.start(leader.name(), leader.store);
      world.pass(5 * SECOND);
    }
    assertEquals(3, voters(leader));
    run.check();
    assertEquals(1, world.coverage.count(Coverage.Event.UNCLEAN_ELECTION));
  }

  @Test
  void outlivesALeaderThatDiesWhileItsReplacementCatchesUp() {
    start(3, 2);
    SimulatedServer spare =
        run.cluster.servers().stream()
            .filter(each -> each.stream().isEmpty())
            .findAny()
            .orElseThrow();
    run.operator
        .ask(metaLeader(), Decision.REPLACE_PEER, Map.of("peer", leader.name()))
        .thenRun(() -> spare.store.slowness = 2 * SECOND);
    world.await(
        "a learner",
        () ->
            followers.get(0).group().orElseThrow().status().members().stream()
                .anyMatch(member -> !member.isVoter()));
    spare.store.slowness = MILLISECOND;
    run.stop(leader);
    awaitSettled();
    run.check();
  }

  @Test
  void takesNoLearnerForTheRenamedServerOfAStream() {
    start(3, 1);
    run.operator.ask(metaLeader(), Decision.MOVE, Map.of("peer", leader.name()));
    assertTrue(run.awaitOtherVoters().isPresent(), "the stream gets a group");
    run.interrupt(run.awaitOtherVoters().orElseThrow());
    world.pass(8 * SECOND);
    run.check();
  }

  @Test
  void reportsTheLossIfALearnerOutlivesItsRemovedVoter() {
    start(4, 1);
    run.reports.allowsUncleanElection = false;
    run.operator.scale(metaLeader(), 2);
    while (run.cluster.servers().stream()
        .flatMap(server -> server.group().stream())
        .map(ConsensusGroup::status)
        .noneMatch(status -> status.state() == MemberState.FOLLOWER && !status.isCatchingUp())) {
      world.pass(MILLISECOND / 10);
    }
    run.interrupt(leader);
    ask(Decision.REMOVE_SERVER, leader);
    awaitSettled();
    assertEquals(1, world.coverage.count(Coverage.Event.UNCLEAN_ELECTION));
    run.check();
  }

  @Test
  void cancelsOntoAnotherServerThanTheRemovedOne() {
    start(4, 3);
    SimulatedServer dead = followers.get(0);
    run.stop(dead);
    SimulatedServer through = metaLeader();
    world.await(
        run.operator
            .ask(through, Decision.REMOVE_SERVER, Map.of("peer", dead.name()))
            .thenCompose(removed -> run.operator.cancel(through)));
    assertFalse(
        run.operator.assignment().orElseThrow().target().peers().contains(Peer.idOf(dead.name())));
    run.check();
    assertEquals(3, run.operator.assignment().orElseThrow().peers().size());
  }

  @Test
  void refusesACancelIfAllFormerServersAreRemoved() {
    start(3, 1);
    run.stop(leader);
    ask(Decision.REMOVE_SERVER, leader);
    assertTrue(
        ErrorCode.STREAM_FAILED.isCauseOf(
            assertThrows(
                CompletionException.class, () -> world.await(run.operator.cancel(metaLeader())))));
  }

  @Test
  void replacesARemovedServerToWhichAnOlderReleaseHasReturned() {
    start(4, 3);
    SimulatedServer dead = followers.get(0);
    run.stop(dead);
    MetaGroup meta = metaLeader().host.cluster.meta();
    String id = Peer.idOf(dead.name());
    long now = metaLeader().host.environment().epochMillis();
    world.await(
        meta.change(change -> change.put(meta.state().server(id).orElseThrow().removedAt(now))));
    world.await(
        "a replacement", () -> !meta.state().require(SimulatedHost.STREAM).peers().contains(id));
    run.check();
    assertEquals(3, run.operator.assignment().orElseThrow().peers().size());
  }
}
