package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.host.ReplicaHost;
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
 * Exchanges the total bytes of each account, which is all that servers up to 0.3.0 report. Totals
 * cannot tell the temporary copies of a move from others. Owner: the control thread.
 */
final class AccountTotals {
  private static final String CHANGES = "usage_changes";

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
  private final ReplicaHost host;
  private final Map<String, Versioned> own = new HashMap<>();
  private final Map<String, Remote> remotes = new HashMap<>();

  private long version;

  AccountTotals(Node node, ReplicaHost host) {
    this.node = node;
    this.host = host;
    node.calls().serve(CHANGES, arguments -> CompletableFuture.completedStage(report(arguments)));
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

  /** What accounts have on other servers, without the copies of the streams that are here. */
  CompletionStage<Map<String, AccountBytes>> elsewhere(List<String> accounts) {
    Map<String, AccountBytes> before =
        accounts.stream().collect(Collectors.toMap(account -> account, this::here));
    remotes.keySet().removeIf(peer -> !node.peers().isOnline(peer));
    List<CompletionStage<Void>> calls = new ArrayList<>();
    for (Peer peer : node.peers().online()) {
      if (!peer.id().equals(node.self())) {
        calls.addAll(poll(peer, before.keySet()));
      }
    }
    return Stages.successes(calls).thenApplyAsync(done -> sum(before), node.control());
  }

  /** A server that does not answer in time keeps its last figures. */
  private List<CompletionStage<Void>> poll(Peer peer, Set<String> accounts) {
    Remote remote =
        remotes.compute(
            peer.id(),
            (id, known) ->
                known == null || !known.run.equals(peer.run()) ? new Remote(peer.run()) : known);
    Deadline deadline = node.environment().deadline(PATIENCE);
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

  private Map<String, AccountBytes> sum(Map<String, AccountBytes> before) {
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
    return sums;
  }
}
