package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.host.AckedMessages.Ack;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaState;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Judges one round, from a settled cluster to the next: replicas that report healthy agree, and
 * each acknowledged message is served, or its loss is reported if a running server has had the
 * evidence. Without consent, no sequence is acknowledged twice. Owner: the thread of the test.
 */
@NullMarked
final class LossRule {

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final SimulatedOperator operator;
  private final AckedMessages acked;
  private final LossReports reports;
  private final Assignment before;
  private final List<Volumes.Kind> replaced = new ArrayList<>();

  /** The messages that each process has applied, while the stream was assigned to it. */
  private final Map<SimulatedServer, Set<Ack>> applied = new HashMap<>();

  /** The servers that some assignment has left out, so that they delete a replica unread. */
  private final Set<String> dismissed = new HashSet<>();

  private final Set<String> removed = new HashSet<>();
  private final List<String> removedBefore;
  private final Set<String> orphans = new HashSet<>();
  private final Set<String> orphansBefore;
  private int fewestReplicas = Integer.MAX_VALUE;

  LossRule(
      SimulatedWorld world,
      SimulatedCluster cluster,
      SimulatedOperator operator,
      AckedMessages acked,
      LossReports reports) {
    this.world = world;
    this.cluster = cluster;
    this.operator = operator;
    this.acked = acked;
    this.reports = reports;
    before = operator.assignment().orElseThrow();
    reports.clear();
    observe();
    // A stream for which there is no other server stays on a removed one.
    removedBefore = removed.stream().filter(id -> !before.peers().contains(id)).toList();
    orphansBefore = Set.copyOf(orphans);
  }

  void replaced(Volumes.Kind kind) {
    replaced.add(kind);
  }

  boolean hasDiskForgotten() {
    return !replaced.isEmpty();
  }

  /** Notes what the running servers have. */
  void observe() {
    for (SimulatedServer server : cluster.running()) {
      server.group().ifPresent(LossRule::assertNotFailed);
      server.host.cluster.meta().group().ifPresent(LossRule::assertNotFailed);
      Set<Ack> seen = applied.computeIfAbsent(server, any -> new HashSet<>());
      messages(server).forEach((sequence, payload) -> seen.add(new Ack(sequence, payload)));
      server.streams.names().stream().filter(OrphanConfig::isOrphan).forEach(orphans::add);
      if (server.host.cluster.meta().leads()) {
        observe(server.host.cluster.meta().state());
      }
    }
    // A stream for which there is no other server stays on a removed one.
    reports.hasConsent |= !Collections.disjoint(removed, before.peers());
    if (!reports.allowsUncleanElection && !reports.hasConsent && !mayBeUndetectable()) {
      acked.reused().ifPresent(ack -> fail(ack + " has a used sequence, without consent"));
    }
  }

  private static void assertNotFailed(ConsensusGroup member) {
    assertNotEquals(MemberState.FAILED, member.status().state(), member.status().reason());
  }

  private void observe(MetaState state) {
    List<String> target = state.stream(SimulatedHost.STREAM).orElse(before).target().peers();
    fewestReplicas = Math.min(fewestReplicas, target.size());
    for (SimulatedServer server : cluster.servers()) {
      String id = server.host.cluster.peers().self();
      if (!target.contains(id)) {
        dismissed.add(server.name());
      }
      if (state.isRemoved(id)) {
        removed.add(id);
      }
    }
  }

  private static Map<Long, String> messages(SimulatedServer server) {
    return server.stream().isPresent() ? server.localMessages() : Map.of();
  }

  /** Checks a cluster in which no fault is active; returns the messages that it serves. */
  Map<Long, String> check() {
    world.eventually(() -> assertTrue(healthyContents().size() <= 1, "healthy replicas differ"));
    observe();
    if (!hasDiskForgotten() && !hasGivenUpMajority()) {
      assertFalse(
          reports.concernStream() || reports.concernMeta(),
          "a loss is reported although no disk has forgotten");
    }
    Optional<Map<Long, String>> served =
        healthyContents().stream()
            .findAny()
            .or(() -> operator.isSettled() ? Optional.of(leadersContent()) : Optional.empty());
    served.map(acked::missingFrom).ifPresent(this::judge);
    return served.orElse(Map.of());
  }

  private List<Map<Long, String>> healthyContents() {
    return cluster.running().stream()
        .filter(
            server ->
                server.stream().isPresent() && server.host.problem().isEmpty() && isHolder(server))
        .map(LossRule::messages)
        .distinct()
        .toList();
  }

  /** A removed server may lead, and is never healthy. */
  private Map<Long, String> leadersContent() {
    return cluster.running().stream()
        .filter(server -> server.host.leads())
        .map(LossRule::messages)
        .findAny()
        .orElse(Map.of());
  }

  private static boolean isHolder(SimulatedServer server) {
    return server
        .host
        .assignment()
        .filter(stream -> stream.target().peers().contains(server.host.cluster.peers().self()))
        .isPresent();
  }

  private void judge(List<Ack> lost) {
    if (lost.isEmpty() && acked.staleReads().isEmpty()) {
      return;
    }
    String what = lost.isEmpty() ? acked.staleReads().get(0) : lost.get(0) + " is lost";
    boolean isMinority =
        replaced.isEmpty() || replaced.equals(List.of(Volumes.Kind.EMPTY)) && fewestReplicas >= 3;
    assertFalse(isMinority && !hasGivenUpMajority(), what + ", although a majority is intact");
    if (isReported()) {
      world.coverage.add(Event.LOSS_REPORTED);
    } else if (hasWitness(lost)) {
      fail(what + " in silence, although a running server has applied it");
    } else {
      assertTrue(mayBeUndetectable(), what + " in silence, with the stores " + replaced);
      world.coverage.add(Event.LOSS_WITHOUT_EVIDENCE);
    }
  }

  /**
   * Whether the operator has accepted a loss, by removing most of the servers of the stream. One of
   * two is enough if it may have been told to go on without the other.
   */
  private boolean hasGivenUpMajority() {
    return removed.size() - removedBefore.size() > fewestReplicas / 2
        || dismissed.stream().anyMatch(reports::hasOutlivedRemovedVoters);
  }

  /** A stream that starts over has another creation time, and an orphan is listed. */
  private boolean isReported() {
    return reports.concernStream()
        || !orphans.equals(orphansBefore)
        || operator.assignment().filter(now -> now.created() == before.created()).isEmpty();
  }

  private boolean hasWitness(List<Ack> lost) {
    return cluster.running().stream()
        .filter(server -> !dismissed.contains(server.name()))
        .anyMatch(server -> !Collections.disjoint(applied.get(server), lost));
  }

  /** An old store may look intact. */
  private boolean mayBeUndetectable() {
    return replaced.contains(Volumes.Kind.OLD);
  }
}
