package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Works out how much of each account's limits is left to this server. It asks every other server
 * twice a second for the usage that has changed, whether or not anybody publishes here. Owner: the
 * control thread; the shards ask for the result.
 */
final class AccountQuotas implements StreamHost.Allowance {
  private static final String CHANGES = "usage_changes";
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final int MAX_ACCOUNTS_PER_REPORT = 2_000;

  /** The bytes of an account here, and the version at which they last changed. */
  private record Versioned(AccountBytes bytes, long version) {}

  /** What a run of another server has reported. */
  private static final class Remote {
    final String run;
    final Map<String, AccountBytes> accounts = new HashMap<>();
    long version;

    Remote(String run) {
      this.run = run;
    }
  }

  private final Node node;
  private final StreamHost host;
  private final Map<String, Versioned> own = new HashMap<>();
  private final Map<String, Remote> remotes = new HashMap<>();
  private volatile Map<String, AccountBytes> elsewhere = Map.of();
  private long version;
  private boolean isPolling;
  private Deadline nextPoll = Deadline.in(Duration.ZERO);

  AccountQuotas(Node node, StreamHost host) {
    this.node = node;
    this.host = host;
    node.calls().serve(CHANGES, arguments -> CompletableFuture.completedStage(report(arguments)));
  }

  @Override
  public long bytes(String account, Storage kind, int replicas) {
    AccountLimits limits = limits(account);
    long max = limits.tier(replicas).orElse(AccountLimits.NONE).max(kind);
    return max < 0 || max > Long.MAX_VALUE / 2
        ? -1
        : elsewhere
            .getOrDefault(account, AccountBytes.NONE)
            .leftOf(max, kind, replicas, !limits.tiers().isEmpty());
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

  private AccountBytes here(String account) {
    return AccountBytes.of((kind, replicas) -> host.used(account, kind, replicas));
  }

  /** The oldest changes behind the version that the caller has. */
  private Map<String, Object> report(JsonObject arguments) {
    for (String account : host.accounts()) {
      AccountBytes bytes = here(account);
      Versioned known = own.get(account);
      if (!bytes.equals(known == null ? AccountBytes.NONE : known.bytes())) {
        own.put(account, new Versioned(bytes, ++version));
      }
    }
    // A caller that has not heard of this run yet would take the versions for those of the last.
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(!arguments.text("run").equals(node.peers().own().run()));
    long since = arguments.number("since");
    Map<String, Object> accounts = new HashMap<>();
    long reported = since;
    for (Map.Entry<String, Versioned> each :
        own.entrySet().stream()
            .filter(each -> each.getValue().version() > since)
            .sorted(Comparator.comparingLong(each -> each.getValue().version()))
            .limit(MAX_ACCOUNTS_PER_REPORT)
            .toList()) {
      accounts.put(each.getKey(), each.getValue().bytes().fields());
      reported = each.getValue().version();
    }
    return Map.of("accounts", accounts, "version", reported);
  }

  void tick() {
    if (isPolling || !nextPoll.isOver()) {
      return;
    }
    nextPoll = Deadline.in(INTERVAL);
    // Also accounts without a stream here, so that a new stream is limited from its first message.
    Map<String, AccountBytes> before =
        node.state().accounts().stream()
            .filter(this::isLimited)
            .collect(Collectors.toMap(account -> account, this::here));
    remotes.keySet().removeIf(peer -> !node.peers().isOnline(peer));
    if (before.isEmpty()) {
      elsewhere = Map.of();
      return;
    }
    isPolling = true;
    List<CompletionStage<Void>> calls = new ArrayList<>();
    for (Peer peer : node.peers().online()) {
      if (!peer.id().equals(node.self())) {
        calls.addAll(poll(peer, before.keySet()));
      }
    }
    Stages.successes(calls)
        .whenCompleteAsync(
            (done, failure) -> {
              isPolling = false;
              sum(before);
            },
            node.control());
  }

  /** A server that does not answer in time keeps its last figures. */
  private List<CompletionStage<Void>> poll(Peer peer, Set<String> accounts) {
    Remote remote =
        remotes.compute(
            peer.id(),
            (id, known) ->
                known == null || !known.run.equals(peer.run()) ? new Remote(peer.run()) : known);
    Deadline deadline = Deadline.in(PATIENCE);
    if (peer.protocol() < Peer.PROTOCOL) {
      return accounts.stream()
          .map(
              account ->
                  node.calls()
                      .call(peer.id(), ClusterUsage.USAGE, Map.of("account", account), deadline)
                      .thenAccept(tiers -> remote.accounts.put(account, AccountBytes.read(tiers))))
          .toList();
    }
    return List.of(
        node.calls()
            .call(peer.id(), CHANGES, Map.of("run", remote.run, "since", remote.version), deadline)
            .thenAccept(
                report -> {
                  JsonObject changed = report.object("accounts");
                  changed
                      .members()
                      .keySet()
                      .forEach(
                          account ->
                              remote.accounts.put(
                                  account, AccountBytes.read(changed.object(account))));
                  remote.version = report.number("version");
                }));
  }

  private void sum(Map<String, AccountBytes> before) {
    Map<String, AccountBytes> sums = new HashMap<>();
    before.forEach(
        (account, earlier) -> {
          AccountBytes others = AccountBytes.NONE;
          for (Remote remote : remotes.values()) {
            others = others.plus(remote.accounts.getOrDefault(account, AccountBytes.NONE));
          }
          // The others have measured their copies at some moment between the two local readings.
          sums.put(account, others.withoutCopiesOf(earlier.max(here(account))));
        });
    elsewhere = sums;
  }
}
