package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which consumers of a replicated stream wait for a commit, and what the next leader has. */
@Tag("slow")
class WatchFailoverTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<Long> got = new ArrayList<>();
  private final ConsumerConfig.Builder watch =
      ConsumerConfig.builder()
          .name("W")
          .deliverSubject("mine")
          .ackPolicy(AckPolicy.NONE)
          .maxDeliver(1)
          .deliverPolicy(DeliverPolicy.LAST_PER_SUBJECT)
          .memStorage(true);
  private SimulatedCluster cluster;

  private void start(Retention retention) {
    cluster =
        new SimulatedCluster(
            world,
            SimulatedCluster.stream().retention(retention).build(),
            new GroupHost.Limits(0, 500));
    cluster.found(3);
    world.subscribe(
        clients, "mine", message -> got.add(Long.parseLong(message.reply().split("\\.", -1)[5])));
    publish();
    world.pass(5 * SECOND);
  }

  private void publish() {
    leader();
    int before = clients.stored().size();
    clients.publish();
    world.await("a PubAck", () -> clients.stored().size() > before);
  }

  private SimulatedServer leader() {
    world.await("a leader", () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private ConsensusGroup group() {
    return leader().group().orElseThrow();
  }

  private CompletableFuture<?> create() {
    return leader()
        .ask(leader().consumers.create("S", watch.build(), AccountConsumers.Action.ANY, 0))
        .toCompletableFuture();
  }

  private CompletableFuture<?> delete() {
    return leader().ask(leader().consumers.delete("S", "W")).toCompletableFuture();
  }

  private void pauseFollowers() {
    cluster.members().stream().filter(each -> each != leader()).forEach(each -> each.pause(SECOND));
  }

  private boolean isAnsweredSoon(CompletableFuture<?> request) {
    world.pass(200 * MILLISECOND);
    return request.isDone();
  }

  private int consumers() {
    return world.await(leader().ask(leader().consumers.list("S"))).size();
  }

  @Test
  void watchBeginsAndEndsWhileNothingCanBeCommitted() {
    start(Retention.LIMITS);
    pauseFollowers();
    assertTrue(isAnsweredSoon(create()));
    assertEquals(List.of(1L), got);
    assertTrue(isAnsweredSoon(delete()));
    world.pass(2 * SECOND);
    leader().crash();
    assertEquals(0, consumers());
  }

  @Test
  void shortWatchWritesNothing() {
    start(Retention.LIMITS);
    long before = group().status().committed();
    SimulatedServer leader = leader();
    world.await(create().thenCompose(created -> leader.ask(leader.consumers.delete("S", "W"))));
    world.pass(SECOND);
    assertEquals(before, group().status().committed());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void watchGoesOnUnderTheNextLeader(boolean isPlanned) {
    start(Retention.LIMITS);
    if (isPlanned) {
      ConsensusGroup former = group();
      world.await(create().thenCompose(created -> former.transferLeadership("")));
    } else {
      world.await(create());
      world.pass(80 * MILLISECOND);
      leader().crash();
    }
    publish();
    world.pass(SECOND);
    assertEquals(List.of(1L, 2L), got);
  }

  @ParameterizedTest
  @ValueSource(strings = {"interest", "new", "last", "pulled lasts", "durable", "file", "acks"})
  void consumerThatNoClientCouldReplaceWaitsForItsCommit(String difference) {
    start(difference.equals("interest") ? Retention.INTEREST : Retention.LIMITS);
    watch
        .deliverPolicy(
            Map.of("new", DeliverPolicy.NEW, "last", DeliverPolicy.LAST)
                .getOrDefault(difference, DeliverPolicy.LAST_PER_SUBJECT))
        .deliverSubject(difference.equals("pulled lasts") ? "" : "mine")
        .durableName(difference.equals("durable") ? "W" : "")
        .memStorage(!difference.equals("file"))
        .ackPolicy(difference.equals("acks") ? AckPolicy.EXPLICIT : AckPolicy.NONE);
    pauseFollowers();
    CompletableFuture<?> created = create();
    assertFalse(isAnsweredSoon(created));
    world.await(created);
    leader().crash();
    assertEquals(1, consumers());
  }

  @Test
  void repeatedDeletionIsNotAnsweredBeforeTheFirstIsCommitted() {
    start(Retention.LIMITS);
    watch.durableName("W");
    world.await(create());
    pauseFollowers();
    assertFalse(isAnsweredSoon(delete()));
    CompletableFuture<?> repeated = delete();
    assertFalse(isAnsweredSoon(repeated));
    assertTrue(
        ErrorCode.CONSUMER_NOT_FOUND.isCauseOf(
            assertThrows(CompletionException.class, () -> world.await(repeated))));
  }

  @Test
  void frozenLeaderHasNoLeaseOnceAnotherLeads() {
    start(Retention.LIMITS);
    ConsensusGroup former = group();
    assertTrue(former.hasLease());
    leader().pause(60 * SECOND);
    world.await(
        "a successor",
        () ->
            cluster.members().stream()
                .map(each -> each.group().orElseThrow())
                .anyMatch(each -> each != former && each.hasLease()));
    assertFalse(former.hasLease());
  }
}
