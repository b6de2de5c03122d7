package io.natrium.shared.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The groups of a shard that end while their streams stay. Owner: the shard. */
final class Dissolutions {
  private static final Logger LOG = LoggerFactory.getLogger(Dissolutions.class);
  private static final int MAX_NAMED = 10;

  private final Map<Group, CompletableFuture<Void>> inFlight = new HashMap<>();
  private final CompletableFuture<Void> alone = new CompletableFuture<>();

  /** Completes when the journal has stored the end of the group. */
  CompletableFuture<Void> begin(Group group) {
    return inFlight.computeIfAbsent(
        group,
        any -> {
          group.end();
          group.journal().writeEnd();
          return new CompletableFuture<>();
        });
  }

  void ended(Group group) {
    CompletableFuture<Void> waiting = inFlight.remove(group);
    if (waiting != null) {
      waiting.complete(null);
    }
  }

  void fail(IOException cause) {
    List<CompletableFuture<Void>> failed = List.copyOf(inFlight.values());
    inFlight.clear();
    failed.forEach(each -> each.completeExceptionally(cause));
  }

  /** Completes when {@link #leaveCluster} has taken effect. */
  CompletionStage<Void> alone() {
    return alone;
  }

  /** Ends all groups after a recovery, or none if one of them has another voter. */
  void leaveCluster(List<Group> groups) throws IOException {
    List<Group> ofStreams =
        groups.stream().filter(group -> group.number() != ReplicatedLog.META).toList();
    List<String> shared =
        ofStreams.stream()
            .filter(group -> !isOnlyVoter(group))
            .map(group -> group.state().title())
            .toList();
    if (!shared.isEmpty()) {
      throw new IOException(
          "The store belongs to a member of a cluster, and other servers vote on "
              + String.join(", ", shared.subList(0, Math.min(MAX_NAMED, shared.size())))
              + (shared.size() > MAX_NAMED ? " and more" : "")
              + ". Start the server with its cluster block and its server_name. To leave the cluster, first scale each of these streams to one replica");
    }
    if (!groups.isEmpty()) {
      LOG.warn(
          "The store belonged to a member of a cluster. Its streams go on without the cluster");
    }
    // An entry that the only voter has stored is committed.
    ofStreams.forEach(group -> group.log().commit(group.log().last().index()));
    CompletableFuture.allOf(groups.stream().map(this::begin).toArray(CompletableFuture[]::new))
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                alone.complete(null);
              } else {
                alone.completeExceptionally(failure);
              }
            });
  }

  private static boolean isOnlyVoter(Group group) {
    Members latest = group.log().members();
    for (Entry entry : group.log().stored().queue()) {
      latest = entry.members == null ? latest : entry.members;
    }
    return latest.voters().equals(List.of(group.host().self()));
  }
}
