package io.natrium.jetstream.host;

import static io.natrium.shared.raft.Simulator.MILLISECOND;
import static io.natrium.shared.raft.Simulator.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.Leadership;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One seeded run of an evacuation, balancing, a rolling restart and step-downs, without faults.
 * Each publish must get one PubAck with the next sequence, although it has no ID and is never
 * repeated. Owner: the thread of the test.
 */
final class MaintenanceScenario implements SimulatedWorld.Node {

  private static final int STREAMS = 8;

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final SimulatedOperator operator;
  private final List<StreamId> streams =
      IntStream.range(0, STREAMS).mapToObj(at -> new StreamId("A", "M" + at)).toList();
  private final long[] published = new long[STREAMS];

  /** When each publish without a PubAck was sent, by its reply subject. */
  private final Map<String, Long> unanswered = new HashMap<>();

  /** How long a publish takes to each server. */
  private final Map<String, Long> delays = new TreeMap<>();

  private boolean isPublishing = true;

  MaintenanceScenario(SimulatedWorld world) {
    this.world = world;
    cluster =
        new SimulatedCluster(
            world, new GroupHost.Limits(1 << 20, 20_000), 4, new LossReports(world));
    operator = new SimulatedOperator(world, cluster);
    cluster
        .servers()
        .forEach(server -> delays.put(server.name(), world.random.nextLong(80 * MILLISECOND)));
    world.subscribe(this, "ack.>", this::acknowledged);
  }

  @Override
  public String name() {
    return "publisher";
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  /** Runs and checks. */
  void run() {
    world.await("the meta group", operator::isSettled);
    streams.forEach(this::create);
    awaitCalm();
    publish();
    decide(Decision.EVACUATE_SERVER, Map.of("peer", "d"));
    awaitCalm();
    assertEquals(List.of(), cluster.server("d").streams.names());
    balanceReplicas();
    awaitEvenLeaders();
    cluster.servers().forEach(this::restart);
    StreamId pinned = world.any(streams);
    for (int left = 3; left > 0; left--) {
      SimulatedServer leader = cluster.server(leader(pinned));
      world.await(
          leader.ask(leader.host.cluster.leadership().stepDown(pinned, Leadership.ANYWHERE)));
    }
    String chosen = leader(pinned);
    awaitEvenLeaders();
    assertEquals(chosen, leader(pinned), "the balancer has undone a step-down");
    isPublishing = false;
    assertLeadersStay();
    assertEquals(Map.of(), unanswered);
    for (int at = 0; at < STREAMS; at++) {
      StreamId id = streams.get(at);
      assertEquals(
          published[at],
          cluster.server(leader(id)).stream(id.name()).orElseThrow().messages().lastSequence());
    }
  }

  private JetStreamCluster any() {
    return world.any(cluster.running()).host.cluster;
  }

  private void decide(Decision decision, Map<String, Object> arguments) {
    world.await(any().ask(decision, arguments, any().environment().requestDeadline()));
  }

  private void create(StreamId id) {
    Map<String, Object> arguments = id.fields();
    arguments.put(
        "config",
        AssignedConfig.of(
                SimulatedCluster.stream()
                    .name(id.name())
                    .subjects(List.of(id.name()))
                    .numReplicas(3)
                    .build())
            .json());
    decide(Decision.CREATE, arguments);
  }

  /** Every server gets each publish, as if it had another subscriber. */
  private void publish() {
    if (isPublishing) {
      world.after(world.random.nextLong(40 * MILLISECOND), this::publish);
      int at = world.random.nextInt(STREAMS);
      Message message =
          Message.of(
              streams.get(at).name(), "ack." + at + '.' + ++published[at], null, new byte[1]);
      unanswered.put(message.reply(), world.now());
      delays.forEach(
          (server, delay) ->
              world.after(delay, () -> world.sendTo(cluster.server(server), message)));
    }
  }

  private void acknowledged(Message ack) {
    Long sent = unanswered.remove(ack.subject());
    assertNotNull(sent, "a second answer to " + ack.subject());
    assertTrue(world.now() - sent < SECOND, "a late answer to " + ack.subject());
    String[] tokens = ack.subject().split("\\.", -1);
    assertEquals(
        "{\"stream\":\"M" + tokens[1] + "\",\"seq\":" + tokens[2] + "}",
        new String(ack.payload(), UTF_8));
  }

  private JsonObject plan() {
    return JsonObject.read(new JsonOut().tree(world.await(any().replicaBalancer().plan())).text());
  }

  private void awaitCalm() {
    world.pass(SECOND);
    world.await(
        "all replicas to be current",
        () -> operator.isSettled() && plan().text("obstacle").isEmpty());
  }

  private void balanceReplicas() {
    List<JsonObject> moves = new ArrayList<>();
    world.await("a plan", () -> moves.addAll(plan().objects("moves")));
    for (JsonObject move : moves) {
      world.await(
          "a move",
          () ->
              world
                  .await(
                      any()
                          .replicaBalancer()
                          .move(StreamId.read(move), move.text("from"), move.text("to"), true))
                  .containsValue("done"));
    }
    awaitCalm();
    plan().objects("servers").forEach(server -> assertEquals(6, server.number("replicas")));
    assertEquals(List.of(), plan().objects("moves"));
  }

  private void restart(SimulatedServer server) {
    world.await(server.host.cluster.leave());
    server.crash(false);
    if (server.name().equals("d")) {
      assertLeadersStay();
      assertEquals("server d is offline or about to stop", plan().text("obstacle"));
    }
    cluster.start(server.name(), server.store);
    awaitCalm();
  }

  private String leader(StreamId id) {
    return cluster.running().stream()
        .filter(server -> server.host.cluster.json().leads(id))
        .map(SimulatedServer::name)
        .findFirst()
        .orElse("");
  }

  private List<String> leaders() {
    return streams.stream().map(this::leader).toList();
  }

  private void awaitEvenLeaders() {
    world.await(
        "even leaders",
        () ->
            delays.keySet().stream()
                .allMatch(server -> Collections.frequency(leaders(), server) == 2));
    world.pass(SECOND);
  }

  private void assertLeadersStay() {
    List<String> before = leaders();
    for (int second = 0; second < 8; second++) {
      world.pass(SECOND);
      assertEquals(before, leaders());
    }
  }
}
