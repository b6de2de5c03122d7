package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replicated stream on simulated servers whose wall clocks are wrong. */
@Tag("slow")
class ClockStepsTest {
  private static final long HOUR = 3600 * SECOND;
  private static final long YEAR = 365 * 24 * HOUR;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private SimulatedCluster cluster;

  private void found(int replicas, int maxAgeSeconds) {
    StreamConfig config =
        SimulatedCluster.stream()
            .maxAge(Duration.ofSeconds(maxAgeSeconds))
            .duplicateWindow(Duration.ofSeconds(30))
            .allowMsgTtl(true)
            .allowMsgSchedules(true)
            .allowRollupHdrs(true)
            .build();
    cluster = new SimulatedCluster(world, config, new GroupHost.Limits(0, 20_000));
    cluster.found(replicas);
  }

  private SimulatedServer leader() {
    world.await("a leader", () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private static StreamMessages messages(SimulatedServer server) {
    return server.stream().orElseThrow().messages();
  }

  private void step(SimulatedServer server, long ahead) {
    server.run(() -> server.store.clockAhead = ahead);
  }

  private void restart(SimulatedServer server, SimulatedStore store, long ahead) {
    server.crash(false);
    store.clockAhead = ahead;
    cluster.start(server.name(), store);
    cluster.awaitHealth();
  }

  private void restart(long ahead) {
    restart(leader(), leader().store, ahead);
  }

  /** Returns the last date of the stream. */
  private long publish(String headers) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    clients.request("s.a", headers, "", answer::complete);
    assertFalse(new String(world.await(answer).payload(), UTF_8).contains("error"));
    return messages(leader()).lastTime();
  }

  private void assertDated(long ahead, long date) {
    assertTrue(
        Math.abs(SimulatedServer.EPOCH + world.now() + ahead - date) < 2 * SECOND, "date " + date);
  }

  private void assertAfter(int seconds, Long... sequences) {
    world.pass(seconds * SECOND);
    assertEquals(Set.of(sequences), leader().messages().keySet());
  }

  private long find(SimulatedServer server, Query<Long> search) {
    world.await(
        "a search",
        () -> {
          server.run(() -> {});
          return search.advance(Waiter.detached()) != Lookup.PENDING;
        });
    return search.result();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void keepsAgesAndIdsWhileClocksStepAndLeadersChange(int seed) {
    found(3, 40);
    Random random = new Random(seed);
    Map<Long, Long> ends = new HashMap<>();
    for (long sequence = 1; sequence <= 80; sequence++) {
      step(cluster.members().get(random.nextInt(3)), random.nextInt(-5, 6) * HOUR);
      SimulatedServer next = cluster.members().get(random.nextInt(3));
      if (next != leader()) {
        world.await(leader().ask(leader().group().orElseThrow().transferLeadership(next.name())));
        cluster.awaitHealth();
      }
      boolean hasTtl = random.nextBoolean();
      ends.put(sequence, world.now() + (hasTtl ? 10 : 40) * SECOND);
      assertDated(
          next.store.clockAhead,
          publish("Nats-Msg-Id: " + sequence + (hasTtl ? "\r\nNats-TTL: 10s" : "")));
      publish("Nats-Msg-Id: " + Math.max(1, sequence - 3));
      assertEquals(sequence, messages(next).lastSequence());
      world.pass(random.nextLong(3 * SECOND));
      ends.forEach(
          (each, end) ->
              assertTrue(
                  Math.abs(end - world.now()) < 2 * SECOND
                      || messages(next).queries().mayContain(each) == end > world.now(),
                  "message " + each));
    }
    publish("Nats-Msg-Id: 1");
    assertEquals(81, messages(leader()).lastSequence());
  }

  @Test
  void findsTheFirstMessageSinceADateAfterACheckpointAReplayAndASnapshot() {
    found(3, 0);
    List<Long> dates = new ArrayList<>();
    for (int hours : new int[] {0, -3, 2, 1, 4, -1, 5, 0, 6}) {
      step(leader(), hours * HOUR);
      for (int i = 0; i < 25; i++) {
        dates.add(publish(""));
      }
      if (hours == 5) {
        cluster.server("b").checkpointNow();
      }
    }
    restart(cluster.server("b"), cluster.server("b").store, 0);
    restart(cluster.server("c"), new SimulatedStore(world), 0);
    for (SimulatedServer server : cluster.members()) {
      for (long date : dates) {
        long older = dates.stream().takeWhile(each -> each <= date).count();
        assertEquals(older + 1, find(server, messages(server).queries().firstSince(date + 1)));
      }
      assertEquals(181, find(server, messages(server).queries().firstBehind(dates.get(180))));
    }
  }

  @Test
  void expiresMessagesThatAreDatedAheadThoughTheServerRestartsOften() {
    found(1, 60);
    step(leader(), YEAR);
    publish("");
    restart(0);
    assertDated(0, publish(""));
    assertAfter(40, 1L, 2L);
    restart(0);
    assertAfter(5, 1L, 2L);
    assertAfter(20);
  }

  @Test
  void followsTheLastDateWhileTheClockIsNotSet() {
    found(1, 100);
    publish("");
    publish("Nats-TTL: 90s");
    world.pass(60 * SECOND);
    long last = publish("");
    restart(-SimulatedServer.EPOCH);
    assertEquals(last + 1, publish(""));
    step(leader(), YEAR);
    assertAfter(20, 1L, 2L, 3L, 4L);
    assertAfter(25, 3L, 4L);
    assertAfter(60);
  }

  @Test
  void firesAScheduleWhenTheClockShowsItsDate() {
    found(1, 0);
    publish(
        "Nats-Schedule-Target: s.b\r\nNats-Schedule: @at "
            + Instant.ofEpochSecond(0, SimulatedServer.EPOCH + 30 * SECOND));
    step(leader(), -HOUR);
    assertAfter(60, 1L);
    step(leader(), 0);
    assertAfter(1, 2L);
  }

  @Test
  void repeatsAScheduleThatAClockAheadHasBegun() {
    found(1, 0);
    step(leader(), YEAR);
    publish("Nats-Schedule-Target: s.b\r\nNats-Schedule: @every 10s");
    step(leader(), 0);
    assertAfter(25, 1L, 2L, 3L);
  }

  @Test
  void keepsTheAgeOfACopyOnAFollower() {
    cluster =
        new SimulatedCluster(
            world,
            SimulatedCluster.stream().metadata(Map.of(Standby.KEY, "true")).build(),
            new GroupHost.Limits(0, 500));
    cluster.found(3);
    world.pass(3 * SECOND);
    SimulatedServer leader = leader();
    long date = SimulatedServer.EPOCH - HOUR;
    leader.run(
        () ->
            leader.stream()
                .orElseThrow()
                .copying()
                .mirror(Message.of("s.a", null, null, new byte[0]), 1, date, leader.shard().now()));
    for (SimulatedServer server : cluster.members()) {
      world.await("the copy", () -> messages(server).count() == 1);
      assertTrue(server.shard().now() - messages(server).queries().earliestTime(1) > HOUR);
    }
  }
}
