package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.NotLeaderException;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single events in the life of a replicated stream, on simulated servers. */
class ReplicatedStreamTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private SimulatedCluster cluster;

  private void found(StreamConfig.Builder config) {
    cluster = new SimulatedCluster(world, config.build(), new GroupHost.Limits(0, 500));
    cluster.found(3);
  }

  private SimulatedServer leader() {
    world.await("a leader", () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private void publish(int count) {
    int expected = clients.stored().size() + count;
    IntStream.range(0, count).forEach(any -> clients.publish());
    world.await("acknowledgements", () -> clients.stored().size() == expected);
  }

  private String request(String subject, String headers) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    clients.request(subject, headers, "", answer::complete);
    return new String(world.await(answer).payload(), UTF_8);
  }

  private void restart(String name) {
    cluster.server(name).crash();
    cluster.start(name, cluster.server(name).store);
  }

  private void wipe(String name) {
    cluster.server(name).crash();
    cluster.start(name, new SimulatedStore(world));
  }

  private void transferTo(String name) {
    cluster.awaitHealth();
    world.await(leader().ask(leader().group().orElseThrow().transferLeadership(name)));
    assertEquals(name, leader().name());
  }

  private void assertAllHave(Map<Long, String> messages) {
    cluster.awaitHealth();
    cluster.members().forEach(each -> assertEquals(messages, each.messages(), each.name()));
  }

  @Test
  void keepsMessagesAndConsumersOfAStreamThatGetsAGroup() {
    StreamConfig config = SimulatedCluster.stream().retention(Retention.WORKQUEUE).build();
    cluster = new SimulatedCluster(world, config, new GroupHost.Limits(0, 500));
    SimulatedServer first = cluster.server("a");
    world.await(first.ask(first.streams.create(config)));
    world.await(
        first.ask(
            first.consumers.create(
                "S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
    publish(30);
    clients.pull();
    world.pass(SECOND);
    LongStream.range(0, 20).forEach(at -> world.after(at * MILLISECOND, clients::publish));
    world.pass(5 * MILLISECOND);

    cluster.found(1);
    restart("a");
    cluster.main().want(List.of("c", "d", "e"));

    assertEquals(50, clients.stored().size());
    assertAllHave(new TreeMap<>(clients.stored()).tailMap(21L));
    for (SimulatedServer each : cluster.members()) {
      assertEquals(1, world.await(each.ask(each.consumers.list("S"))).size());
    }
    clients.pull();
    world.await("the next deliveries", () -> clients.delivered().size() == 40);
  }

  @Test
  void knowsTheIdsOfPurgedMessagesOnEveryReplica() {
    found(SimulatedCluster.stream());
    request("s.1", "Nats-Msg-Id: once");
    assertEquals(
        1,
        world.await(leader().ask(leader().streams.purge("S", new AccountStreams.Purge("", 0, 0)))));
    restart("b");
    wipe("c");
    for (String next : List.of("b", "c")) {
      transferTo(next);
      assertTrue(request("s.1", "Nats-Msg-Id: once").contains("duplicate"), next);
    }
  }

  @Test
  void expiresMessagesAndFiresSchedulesOnceUnderTheNextLeader() {
    found(
        SimulatedCluster.stream().allowMsgTtl(true).allowMsgSchedules(true).allowRollupHdrs(true));
    request("s.short", "Nats-TTL: 20s");
    request("s.plan", "Nats-Schedule: @at 2027-01-15T08:00:20Z\r\nNats-Schedule-Target: s.due");
    wipe("c");
    transferTo("c");
    assertEquals(Set.of(1L, 2L), leader().messages().keySet());

    world.pass(25 * SECOND);

    assertAllHave(Map.of(3L, ""));
  }

  @ParameterizedTest
  @ValueSource(ints = {46, 47, 48, 49, 50, 51, 52, 53})
  void losesNoPromptAcknowledgementInATransfer(int millis) {
    found(SimulatedCluster.stream());
    createWorker();
    world.latency = 10 * MILLISECOND;
    clients.pull();
    LongStream.range(0, 15).forEach(at -> world.after(4 * at * MILLISECOND, clients::publish));
    world.pass(millis * MILLISECOND);

    world.await(leader().ask(leader().group().orElseThrow().transferLeadership("b")));

    assertNotEquals(Set.of(), clients.delivered());
    assertEquals(0, world.await(leader().ask(leader().consumers.info("S", "C"))).ackPending());
  }

  /** Pulls, and pulls again as soon as that request ends. */
  private void pullTwice() {
    String next = "$JS.API.CONSUMER.MSG.NEXT.S.C";
    clients.request(next, "", "", status -> clients.request(next, "", "", any -> {}));
  }

  @Test
  void endsPullRequestsOnlyOnceANewGroupTakesThem() {
    StreamConfig config = SimulatedCluster.stream().build();
    cluster = new SimulatedCluster(world, config, new GroupHost.Limits(0, 500));
    SimulatedServer only = cluster.server("a");
    world.await(only.ask(only.streams.create(config)));
    world.await(
        only.ask(
            only.consumers.create("S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
    pullTwice();
    world.pass(SECOND);

    cluster.found(1);

    assertEquals(1, world.await(only.ask(only.consumers.info("S", "C"))).waiting());
  }

  @Test
  void endsPullRequestsOnlyOnceTheSuccessorTakesThem() {
    found(SimulatedCluster.stream());
    createWorker();
    world.latency = 10 * MILLISECOND;
    LongStream.range(0, 6).forEach(at -> world.after(10 * at * MILLISECOND, this::pullTwice));

    world.await(leader().ask(leader().group().orElseThrow().transferLeadership("b")));
    world.pass(10 * MILLISECOND);

    assertEquals(6, world.await(leader().ask(leader().consumers.info("S", "C"))).waiting());
  }

  /** A second election would drop the requests that the former leader has relayed. */
  private void transferInOneElection(String successor, Runnable whenLeaderHasVoted) {
    ConsensusGroup former = leader().group().orElseThrow();
    long term = former.status().term();
    CompletableFuture<?> transfer =
        leader().ask(former.transferLeadership(successor)).toCompletableFuture();
    while (former.status().term() == term && !transfer.isDone()) {
      world.pass(MILLISECOND);
    }
    whenLeaderHasVoted.run();
    world.await(transfer);
    assertEquals(term + 1, leader().group().orElseThrow().status().term());
  }

  @Test
  void doesNotStandAgainstASlowSuccessor() {
    found(SimulatedCluster.stream());
    for (int i = 0; i < 50; i++) {
      String successor = i % 2 == 0 ? "b" : "a";
      world.cuts.add(successor + "c"); // so c would still vote for the former leader
      transferInOneElection(successor, () -> cluster.server(successor).pause(300 * MILLISECOND));
      world.cuts.clear();
      cluster.awaitHealth();
    }
  }

  @Test
  void takesOverAgainBeforeItsLastElectionTimesOut() {
    found(SimulatedCluster.stream());
    for (int i = 0; i < 200; i++) {
      world.latency = world.random.nextLong(1, 10) * MILLISECOND;
      transferInOneElection(i % 2 == 0 ? "b" : "a", () -> {});
    }
  }

  @Test
  void leavesRequestsToTheSuccessorDuringATransfer() {
    found(SimulatedCluster.stream());
    ConsensusGroup group = leader().group().orElseThrow();
    leader().ask(group.transferLeadership("b"));

    Throwable failure = assertThrows(CompletionException.class, () -> world.await(group.barrier()));

    assertEquals(NotLeaderException.class, failure.getCause().getClass());
  }

  @Test
  void makesAMirrorAskForANewConsumerInATransfer() {
    found(SimulatedCluster.stream());
    List<String> counts = new ArrayList<>();
    world.subscribe(
        clients,
        "mirror",
        status -> counts.add(HeaderBlock.value(HeaderBlock.of(status), "Nats-Last-Consumer")));
    ConsumerConfig direct =
        ConsumerConfig.builder().name("M").deliverSubject("mirror").direct(true).build();
    world.await(
        leader().ask(leader().consumers.create("S", direct, AccountConsumers.Action.ANY, 0)));

    transferTo("b");

    assertEquals(List.of("1"), counts);
  }

  @Test
  void refusesChangesOnAFollower() {
    found(SimulatedCluster.stream());
    SimulatedServer follower = cluster.server("b");
    for (CompletionStage<?> request :
        List.of(
            follower.streams.purge("S", new AccountStreams.Purge("", 0, 0)),
            follower.consumers.delete("S", "C"))) {
      Throwable failure =
          assertThrows(CompletionException.class, () -> world.await(follower.ask(request)));
      assertEquals(10008, ((ApiException) failure.getCause()).error().errCode());
    }
  }

  @Test
  void answersDirectGetsOnFollowersIfTheStreamAllowsIt() {
    found(SimulatedCluster.stream().metadata(Map.of("natrium.direct_get", "any")));
    publish(1);
    cluster.awaitHealth();
    leader().crash();
    assertEquals("m0", request("$JS.API.DIRECT.GET.S.s.0", ""));
  }

  @Test
  void stepsDownAndHealsWhenTheLeaderCannotReadAMessage() {
    found(SimulatedCluster.stream());
    createWorker();
    publish(10);
    leader().store.damage(clients.stored().get(4L));

    world.await(
        "all deliveries",
        () -> {
          clients.pull();
          return clients.delivered().size() == 10;
        });

    assertNotEquals("a", leader().name());
    assertEquals(List.copyOf(clients.stored().keySet()), List.copyOf(clients.delivered()));
    assertAllHave(clients.stored());
  }

  @Test
  void waitsForTheOnlyReplicaThatHasTheMessages() {
    found(SimulatedCluster.stream());
    publish(30);
    cluster.server("a").crash();
    wipe("b");
    wipe("c");
    world.pass(30 * SECOND);
    assertEquals(Optional.empty(), cluster.leader());

    restart("a");

    assertAllHave(clients.stored());
  }

  @Test
  void beginsEmptyWhenEveryReplicaHasLostEverything() {
    found(SimulatedCluster.stream());
    publish(3);
    cluster.main().forgetTerms();
    List.of("a", "b", "c").forEach(this::wipe);

    assertAllHave(Map.of());
    assertTrue(request("s.1", "").contains("\"seq\":1"));
  }

  @Test
  void losesNothingWhenEachReplicaHasAnotherDamagedMessage() {
    found(SimulatedCluster.stream());
    publish(30);
    cluster.awaitHealth();
    world.pass(SECOND);
    long sequence = 0;
    for (SimulatedServer each : cluster.members()) {
      each.store.damage(clients.stored().get(sequence += 7));
      each.store.scrub();
    }
    world.pass(SECOND);
    assertAllHave(clients.stored());

    List.of("a", "b", "c").forEach(this::restart);
    assertAllHave(clients.stored());
  }

  @Test
  void losesOnlyTheMessageThatIsDamagedEverywhere() {
    found(SimulatedCluster.stream());
    publish(30);
    world.pass(SECOND);
    for (SimulatedServer each : cluster.members()) {
      each.store.damage(clients.stored().get(7L));
      each.store.scrub();
    }
    world.pass(SECOND);
    clients.stored().remove(7L);
    assertAllHave(clients.stored());
  }

  @Test
  void stopsTakingPublishesWhileNoFollowerStoresThem() {
    found(SimulatedCluster.stream());
    cluster.server("b").crash();
    cluster.server("c").store.full(true);
    clients.publish();
    world.await("the leader to stop", () -> cluster.leader().isEmpty());
    assertEquals(Map.of(), clients.stored());

    cluster.server("c").store.full(false);

    leader();
    publish(1);
  }

  private void createWorker() {
    world.await(
        leader()
            .ask(
                leader()
                    .consumers
                    .create("S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
  }

  @Test
  void keepsTheRestWhenASnapshotMeetsDamageInTheLastReplica() {
    found(SimulatedCluster.stream());
    createWorker();
    publish(60);
    transferTo("c");
    cluster.awaitHealth();
    cluster.server("c").store.damage(clients.stored().get(30L));
    wipe("a");
    wipe("b");
    clients.stored().remove(30L);
    assertAllHave(clients.stored());
    assertEquals(1, world.await(leader().ask(leader().consumers.list("S"))).size());
  }

  @Test
  void leavesANearlyFullDiskAndRefusesOnlyMessagesWithoutAMajorityThatHasRoom() {
    found(SimulatedCluster.stream());
    cluster.server("a").store.probe.isLowOnSpace = true;
    world.await("another leader", () -> !leader().name().equals("a"));
    publish(3);
    cluster.members().forEach(each -> each.store.probe.isLowOnSpace = each != leader());
    world.pass(SECOND);
    assertTrue(request("s.1", "").contains("10023"));
    assertEquals(
        3,
        world.await(leader().ask(leader().streams.purge("S", new AccountStreams.Purge("", 0, 0)))));
    cluster.server("a").store.probe.isLowOnSpace = false;
    world.pass(SECOND);
    publish(1);
  }

  @Test
  void boundsWhatWaitsForTheSlowDiskOfAFollower() {
    cluster =
        new SimulatedCluster(
            world,
            SimulatedCluster.stream().build(),
            new GroupHost.Limits(1 << 20, 3000, 500, 48 << 20));
    cluster.found(3);
    SimulatedStore slow = cluster.server("c").store;
    slow.slowness = 20 * SECOND;
    for (int i = 0; i < 30; i++) {
      publish(3);
      assertTrue(cluster.server("c").shard().log().waiting() < 4000);
    }
    slow.slowness = MILLISECOND;
    assertAllHave(clients.stored());
  }

  @Test
  void deliversAgainInTimeAfterALeaderWhoseClockWasAhead() {
    found(SimulatedCluster.stream());
    createWorker();
    publish(1);
    leader().store.clockAhead = 3000 * SECOND;
    List<Message> deliveries = new ArrayList<>();
    world.subscribe(clients, "idler", deliveries::add);
    Message pull = Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "idler", null, new byte[0]);
    world.publish(clients, pull.subject(), pull);
    world.await("a delivery", () -> deliveries.size() == 1);
    transferTo("b");
    world.await(
        "another delivery",
        () -> {
          clients.pull();
          return !clients.delivered().isEmpty();
        });
  }

  @Test
  void keepsWhatOnlyTheLostLeaderKnewToBeCommitted() {
    found(SimulatedCluster.stream());
    publish(5);
    cluster.awaitHealth();
    world.cuts.add("ac");
    clients.publish();
    while (clients.stored().size() < 6) {
      world.pass(MILLISECOND / 10);
    }
    wipe("a");
    world.cuts.clear();
    cluster.server("b").store.damage(clients.stored().get(2L));
    cluster.server("b").store.awaitScrub();
    assertAllHave(clients.stored());
  }

  @Test
  void overwritesAMessageThatWasErasedWhileTheReplicaWasAway() {
    found(SimulatedCluster.stream());
    publish(5);
    world.pass(2 * SECOND);
    cluster.server("c").crash();
    for (long sequence : List.of(2L, 3L)) {
      world.await(leader().ask(leader().streams.deleteMessage("S", sequence, sequence == 3)));
      clients.stored().remove(sequence);
    }
    publish(200);
    List.of("a", "b")
        .forEach(
            name ->
                cluster.server(name).checkpointNow()); // so that checkpoints replace the records
    List.of("a", "b", "c").forEach(this::restart);
    assertAllHave(clients.stored());
    assertEquals(List.of(3L), cluster.server("c").store.probe.erased);
  }

  @Test
  void slowsPublishersThatOutrunAReplicaUntilItHasCaughtUp() {
    cluster =
        new SimulatedCluster(
            world, SimulatedCluster.stream().build(), new GroupHost.Limits(1 << 20, 2000));
    cluster.found(3);
    publish(100);
    world.pass(SECOND);
    wipe("c");
    cluster.server("c").store.slowness = 200 * MILLISECOND;
    publishWithoutEnd();
    world.pass(5 * SECOND);
    world.await(
        "the replica", () -> !cluster.server("c").group().orElseThrow().status().isCatchingUp());
  }

  @Test
  void refusesAMessageAndAnAtomicBatchThatNoRouteWouldTake() {
    GroupHost.Limits limits = new GroupHost.Limits(0, 1 << 20, 500, 3000);
    cluster =
        new SimulatedCluster(world, SimulatedCluster.stream().allowAtomic(true).build(), limits);
    cluster.found(3);
    assertTrue(request("s.1", "Long: " + "x".repeat(3000)).contains("message too large"));
    String part = "Long: " + "x".repeat(1500) + "\r\nNats-Batch-Id: b\r\nNats-Batch-Sequence: ";
    assertEquals("", request("s.1", part + "1"));
    assertTrue(request("s.1", part + "2\r\nNats-Batch-Commit: 1").contains("10023"));
    publish(1);
    assertAllHave(clients.stored());
  }

  private void publishWithoutEnd() {
    clients.request("s.1", "", "x".repeat(200), answer -> publishWithoutEnd());
  }

  /** Restarts a server with a store in which a word of a configuration is another one. */
  private void restartWith(String name, String word, String replacement) {
    world.pass(2 * SECOND);
    cluster.server(name).store.probe.recoveredStates = state -> state.replace(word, replacement);
    restart(name);
  }

  @Test
  void goesOnWithoutAReplicaThatNeedsANewerRelease() {
    found(SimulatedCluster.stream());
    publish(3);
    restartWith("a", "max_age", "novelty");
    assertTrue(cluster.server("a").streams.offline("S").contains("novelty"));
    assertNotEquals("a", leader().name());
    publish(3);
    world.pass(10 * SECOND);
    assertEquals(3, cluster.server("a").messages().size());

    restartWith("a", "novelty", "max_age");
    assertAllHave(clients.stored());
    transferTo("a");
    publish(1);
  }

  @Test
  void prefersALeaderThatCanRunAllConsumersAndElseLetsThemBeDeleted() {
    found(SimulatedCluster.stream());
    createWorker();
    publish(3);
    List.of("b", "a").forEach(name -> restartWith(name, "explicit", "implicit"));
    assertEquals("c", leader().name());
    publish(3);

    // A snapshot may have given the others the consumer as c has it.
    world.pass(2 * SECOND);
    List.of("a", "b").forEach(name -> cluster.server(name).crash());
    restartWith("c", "explicit", "implicit");
    List.of("a", "b").forEach(this::restart);
    assertEquals(
        Set.of("C"),
        world.await(leader().ask(leader().consumers.list("S", 0, 10))).offline().keySet());
    world.await(leader().ask(leader().consumers.delete("S", "C")));
    publish(3);
    assertAllHave(clients.stored());
    cluster.members().forEach(each -> assertEquals("", each.streams.offline("S")));
  }
}
