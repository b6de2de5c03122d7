package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.LossConsent;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.GroupHost;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams wait for the stores that had their messages, until an operator gives those up. */
@Tag("slow")
class LossConsentTest {
  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final LossReports reports = new LossReports(world);
  private final AckedMessages acked = new AckedMessages(world);
  private final Volumes volumes = new Volumes(world);
  private SimulatedCluster cluster;
  private SimulatedOperator operator;
  private List<String> holders;

  private void found(int servers) {
    cluster = new SimulatedCluster(world, new GroupHost.Limits(1 << 20, 4000), servers, reports);
    operator = new SimulatedOperator(world, cluster);
    world.await("the meta group", operator::isSettled);
  }

  private void start(int servers, int replicas) throws IOException {
    found(servers);
    operator.create(replicas);
    settle();
    holders =
        cluster.servers().stream()
            .filter(server -> server.stream().isPresent())
            .map(SimulatedServer::name)
            .toList();
    assertEquals(1, publish());
    for (SimulatedServer server : cluster.servers()) {
      volumes.snapshot(server);
    }
  }

  private void settle() {
    world.await("all servers", operator::isSettled);
    world.pass(3 * SECOND);
  }

  /** Returns the sequence of the PubAck, or 0 for none. */
  private long publish() {
    int before = acked.all().size();
    acked.publish();
    world.pass(3 * SECOND);
    return acked.all().size() == before ? 0 : acked.all().get(before).sequence();
  }

  private void replace(Volumes.Kind kind, List<String> names) throws IOException {
    names.forEach(name -> cluster.server(name).crash());
    for (String name : names) {
      cluster.start(name, volumes.replace(cluster.server(name), kind));
    }
  }

  private void restart(String name) {
    cluster.server(name).crash();
    cluster.start(name, cluster.server(name).store);
  }

  private Object ask(Function<LossConsent, CompletionStage<Map<String, Object>>> request) {
    return world
        .await(request.apply(cluster.running().get(0).host.cluster.consent()))
        .get("waiting");
  }

  private Object acceptStream() {
    reports.hasConsent = true;
    return ask(consent -> consent.accept(SimulatedHost.STREAM));
  }

  private static Map<String, Object> waiting(StreamId id, List<String> servers) {
    return Map.of("account", id.account(), "stream", id.name(), "servers", servers);
  }

  private void assertWaitsFor(List<String> servers) {
    world.pass(30 * SECOND);
    assertEquals(0, publish());
    assertTrue(((List<?>) ask(LossConsent::list)).contains(waiting(SimulatedHost.STREAM, servers)));
    for (SimulatedServer server : cluster.running()) {
      if (!server.host.cluster.meta().state().isRemoved(Peer.idOf(server.name()))) {
        assertEquals(Optional.empty(), server.host.probe());
      }
    }
    assertTrue(
        cluster.running().stream()
            .anyMatch(server -> server.host.problem().toString().contains("waits for the")));
  }

  @Test
  void goesOnWithAllMessagesWhenTheVolumesReturn() throws IOException {
    start(3, 3);
    cluster.server("c").crash();
    world.pass(10 * SECOND);
    assertEquals(2, publish());
    replace(Volumes.Kind.EMPTY, List.of("a", "b"));
    restart("c");
    assertWaitsFor(List.of("a", "b"));
    for (String name : List.of("a", "b")) {
      cluster.server(name).crash();
      cluster.start(name, volumes.remount(cluster.server(name)));
    }
    settle();
    assertEquals(3, publish());
    assertFalse(reports.concernStream() || reports.concernMeta());
  }

  @Test
  void acceptsAllLossesAtOnceButNoLaterOne() throws IOException {
    start(3, 3);
    for (long next = 2; next <= 3; next++) {
      reports.clear();
      replace(Volumes.Kind.EMPTY, List.of("a", "b"));
      assertWaitsFor(List.of("a", "b"));
      reports.hasConsent = true;
      ask(LossConsent::acceptAll);
      settle();
      assertEquals(next, publish());
      assertTrue(reports.concernStream() && reports.concernMeta());
    }
  }

  @Test
  void acceptsTheLossOfOneStreamWhileTheMetaGroupWaits() throws IOException {
    start(3, 3);
    List<String> lost = List.of("a", "b");
    replace(Volumes.Kind.EMPTY, lost);
    assertWaitsFor(lost);
    assertEquals(List.of(), ask(consent -> consent.accept(new StreamId("A", "OTHER"))));
    assertEquals(List.of(waiting(SimulatedHost.STREAM, lost)), acceptStream());
    world.pass(15 * SECOND);
    assertEquals(2, publish());
    StreamId meta = new StreamId("", "");
    assertEquals(List.of(waiting(meta, lost)), ask(LossConsent::list));
    assertFalse(reports.concernMeta());
    ask(consent -> consent.accept(meta));
    settle();
    assertEquals(3, publish());
  }

  @Test
  void acceptsTheLossOfASoleReplicaThatOnlyTheMetaGroupKnows() throws IOException {
    start(3, 1);
    String other = holders.contains("a") ? "b" : "a";
    replace(Volumes.Kind.EMPTY, List.of(holders.get(0), other));
    world.pass(30 * SECOND);
    reports.hasConsent = true;
    ask(LossConsent::acceptAll);
    settle();
    assertEquals(1, publish());
    reports.clear();
    replace(Volumes.Kind.EMPTY, holders);
    assertWaitsFor(holders);
  }

  @Test
  void keepsNoConsentThatCameBeforeTheLoss() throws IOException {
    start(3, 3);
    assertEquals(List.of(), ask(LossConsent::acceptAll));
    replace(Volumes.Kind.EMPTY, List.of("a", "b"));
    assertWaitsFor(List.of("a", "b"));
  }

  @Test
  void waitsForAServerThatIsDownBesideAnEmptyOne() throws IOException {
    start(3, 3);
    cluster.server("b").crash();
    replace(Volumes.Kind.EMPTY, List.of("a"));
    assertWaitsFor(List.of("a", "b"));
    reports.hasConsent = true;
    ask(LossConsent::acceptAll);
    world.pass(20 * SECOND);
    assertEquals(2, publish());
  }

  @ParameterizedTest
  @EnumSource
  void holdsASoleReplicaThroughARestart(Volumes.Kind kind) throws IOException {
    start(3, 1);
    restart(holders.get(0)); // from now on the others know a copy of its store to be old
    settle();
    assertEquals(2, publish());
    replace(kind, holders);
    assertWaitsFor(holders);
    restart(holders.get(0));
    assertWaitsFor(holders);
    acceptStream();
    settle();
    assertEquals(kind == Volumes.Kind.EMPTY ? 1 : 2, publish());
    assertTrue(reports.concernStream());
  }

  /** Returns the servers of a new stream that have yet to hear of it. */
  private List<SimulatedServer> createUnheard(int replicas) {
    found(3);
    world.pass(3 * SECOND);
    world.latency = SECOND / 10;
    operator.create(replicas);
    List<String> assigned = operator.assignment().orElseThrow().peers();
    List<SimulatedServer> late =
        cluster.servers().stream()
            .filter(each -> assigned.contains(Peer.idOf(each.name())) && each.stream().isEmpty())
            .toList();
    assertTrue(late.size() > replicas / 2, "most have the stream already");
    return late;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void createsAStreamWhoseServersStoppedBeforeTheyCould(int replicas) {
    createUnheard(replicas).forEach(server -> restart(server.name()));
    settle();
    assertEquals(1, publish());
    assertFalse(reports.concernStream());
  }

  @Test
  void takesNoFounderThatMissedAllMessagesForANewStream() throws IOException {
    found(5);
    world.pass(3 * SECOND);
    SimulatedServer absent = null;
    operator.ask(operator.metaLeader().orElseThrow(), Decision.CREATE, SimulatedOperator.config(3));
    while (absent == null) {
      world.pass(SECOND / 10_000);
      absent =
          cluster.servers().stream()
              .filter(each -> each.group().isPresent())
              .findFirst()
              .orElse(null);
    }
    String name = absent.name();
    SimulatedCluster.NAMES.forEach(other -> world.cuts.addAll(List.of(name + other, other + name)));
    world.cuts.remove(name + name);
    world.pass(20 * SECOND);
    assertEquals(1, publish());
    assertEquals(0, absent.group().orElseThrow().status().term());
    List<String> lost =
        cluster.servers().stream()
            .filter(each -> each.stream().isPresent() && !each.name().equals(name))
            .map(SimulatedServer::name)
            .toList();
    replace(Volumes.Kind.EMPTY, lost);
    world.cuts.clear();
    assertWaitsFor(lost);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void needsNoConsentWithOneIntactReplicaOfTwo(int lost) throws IOException {
    start(3, 2);
    replace(Volumes.Kind.EMPTY, List.of(holders.get(lost)));
    settle();
    assertEquals(2, publish());
    assertFalse(reports.concernStream());
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOVE_SERVER", "REPLACE_PEER"})
  void takesTheRemovalOfAllLostPeersForConsent(Decision removal) throws IOException {
    start(5, 3);
    List<String> lost = holders.subList(0, 2);
    replace(Volumes.Kind.EMPTY, lost);
    for (String name : lost) {
      assertWaitsFor(lost);
      reports.hasConsent = name.equals(lost.get(1));
      world.await(operator.ask(cluster.server(holders.get(2)), removal, Map.of("peer", name)));
    }
    settle();
    assertEquals(2, publish());
    assertTrue(reports.concernStream());
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOVE_SERVER", "REPLACE_PEER"})
  void takesTheRemovalOfAnEmptySoleServerForConsent(Decision removal) throws IOException {
    start(4, 1);
    replace(Volumes.Kind.EMPTY, holders);
    assertWaitsFor(holders);
    reports.hasConsent = true;
    world.await(
        operator.ask(operator.metaLeader().orElseThrow(), removal, Map.of("peer", holders.get(0))));
    settle();
    assertEquals(1, publish());
    assertTrue(reports.concernStream());
  }

  @Test
  void takesNoScaleForConsent() throws IOException {
    start(3, 1);
    replace(Volumes.Kind.EMPTY, holders);
    assertWaitsFor(holders);
    world.await(operator.scale(operator.metaLeader().orElseThrow(), 3));
    assertWaitsFor(List.of("a", "b", "c"));
    acceptStream();
    settle();
    assertEquals(1, publish());
  }
}
