package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.host.ReplicaHost;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.peer.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the sizes of replicas current, and works out how much of each account's limits is left to
 * this server. Owner: the control thread; the shards ask for the result.
 */
@NullMarked
final class AccountQuotas implements ReplicaHost.Allowance {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration INTERVAL_WITHOUT_LIMITS = Duration.ofSeconds(1);

  /**
   * The bytes of an account that the shards of this server do not count.
   *
   * @param inTransit streams whose replica here is being filled or deleted. What it lacks changes
   *     too fast to be summed ahead
   */
  private record Elsewhere(AccountBytes bytes, List<Assignment> inTransit) {}

  private final Node node;
  private final Map<String, Elsewhere> elsewhere = new ConcurrentHashMap<>();
  private final Set<String> reassigned = new HashSet<>();
  private CompletableFuture<?> poll = CompletableFuture.completedFuture(null);
  private Deadline nextPoll = Deadline.PAST;

  AccountQuotas(Node node) {
    this.node = node;
  }

  @Override
  public long bytes(String account, Storage kind, int replicas) {
    AccountLimits limits = limits(account);
    long max = limits.tier(replicas).orElse(AccountLimits.NONE).max(kind);
    if (max < 0 || max > Long.MAX_VALUE / 2) {
      return -1;
    }
    Elsewhere others = elsewhere.get(account);
    return others == null
        ? max
        : others
            .bytes()
            .plus(AccountBytes.billed(others.inTransit(), this::missingHere))
            .leftOf(max, kind, replicas, !limits.tiers().isEmpty());
  }

  private long missingHere(Assignment stream) {
    return Math.max(0, node.sizes().latest(stream) - node.sizes().here(stream.id()));
  }

  @Override
  public boolean hasTiers(String account) {
    return !limits(account).tiers().isEmpty();
  }

  private AccountLimits limits(String account) {
    return node.local().limits(account).orElse(AccountLimits.NONE);
  }

  private boolean isLimited(String account) {
    AccountLimits limits = limits(account);
    return !limits.tiers().isEmpty() || limits.maxMemory() >= 0 || limits.maxStorage() >= 0;
  }

  void tick() {
    if (!poll.isDone() || !nextPoll.isOver()) {
      return;
    }
    // Also accounts without a stream here, so that a new stream is limited from its first message.
    List<String> limited = node.state().accounts().stream().filter(this::isLimited).toList();
    nextPoll = node.environment().deadline(limited.isEmpty() ? INTERVAL_WITHOUT_LIMITS : INTERVAL);
    elsewhere.keySet().retainAll(Set.copyOf(limited));
    node.sizes().retain(node::isMember);
    poll =
        node.sizes()
            .refresh(any -> true)
            .thenRun(() -> node.control().execute(() -> limited.forEach(this::sum)))
            .toCompletableFuture();
  }

  /** Follows a change of assignments before a replica arrives, which would else count twice. */
  void reassigned(String account) {
    if (elsewhere.containsKey(account) && reassigned.add(account)) {
      node.control().execute(() -> sum(account)); // once for all streams of an evacuation
    }
  }

  private void sum(String account) {
    reassigned.remove(account);
    List<Assignment> remote = new ArrayList<>();
    List<Assignment> inTransit = new ArrayList<>();
    for (Assignment stream : node.state().streams(account)) {
      boolean isAssigned = stream.peers().contains(node.self());
      boolean isHere = node.replica(stream.id()).isPresent();
      if (!isAssigned && !isHere) {
        remote.add(stream);
      } else if (isAssigned != isHere
          || stream.change().isPresent()
          || node.group(stream.id()).filter(group -> group.status().isCatchingUp()).isPresent()) {
        inTransit.add(stream);
      }
    }
    elsewhere.put(account, new Elsewhere(AccountBytes.billed(remote, node.sizes()::of), inTransit));
  }
}
