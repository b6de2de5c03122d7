package io.natrium.shared.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The groups of a shard that end while their streams stay. Owner: the shard. */
final class Dissolutions {
  private static final int MAX_NAMED = 10;

  private final Map<Group, CompletableFuture<Void>> inFlight = new HashMap<>();

  /** Completes when the journal has stored the end of the group. */
  CompletableFuture<Void> begin(Group group) {
    return inFlight.computeIfAbsent(
        group,
        any -> {
          group.end();
          if (group.number() != ReplicatedLog.META) {
            // Its last entries may have been acknowledged, and no leader will say so any more.
            group.log().commit(group.log().last().index());
          }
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

  /** Fails if the group of a stream has another voter. */
  static void requireOnlyVoter(List<Group> groups) throws IOException {
    List<String> shared =
        ofStreams(groups).stream()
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
  }

  /** Ends groups that have passed {@link #requireOnlyVoter}. */
  CompletionStage<Void> beginAll(List<Group> groups) {

    return CompletableFuture.allOf(
        groups.stream().map(this::begin).toArray(CompletableFuture[]::new));
  }

  private static List<Group> ofStreams(List<Group> groups) {
    return groups.stream().filter(group -> group.number() != ReplicatedLog.META).toList();
  }

  private static boolean isOnlyVoter(Group group) {
    return group.log().isOnlyVoter();
  }
}
