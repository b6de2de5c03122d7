package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.PeerTable;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.work.Coalescer;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What the streams of an account take on all servers (JSC-20). It also sums the requests to the
 * API. Thread: any, but the control thread ticks.
 */
public final class ClusterUsage {

  private static final String USAGE = "usage";
  private static final String CONSUMERS = "consumers";
  private static final Duration INTERVAL = Duration.ofMillis(1_500);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** For so long a request waits for the survey of an earlier one. */
  private static final long MAX_DELAY_MILLIS = 50;

  private final Node node;
  private final PeerTable<String, ApiCounts> requests;
  private final Coalescer<String, Map<String, AccountStreams.Usage>> surveys;
  private volatile Supplier<Map<String, ApiCounts>> ownRequests = Map::of;
  private Deadline nextRefresh = Deadline.PAST;

  ClusterUsage(Node node) {
    this.node = node;
    surveys =
        new Coalescer<>(
            this::ask, node.control(), task -> node.control().after(MAX_DELAY_MILLIS, task));
    node.calls().serve(USAGE, arguments -> here(arguments.text("account")));
    requests =
        new PeerTable<>(
            "api_counts",
            node.peers(),
            node.calls(),
            new PeerTable.Codec<>(
                account -> Map.of("account", account), fields -> fields.text("account")),
            new PeerTable.Codec<>(ApiCounts::fields, ApiCounts::read),
            () -> ownRequests.get());
  }

  /** Sets what gives the requests that this server has answered, by account. */
  public void countRequestsWith(Supplier<Map<String, ApiCounts>> source) {
    ownRequests = source;
  }

  void tick() {
    if (nextRefresh.isOver()) {
      nextRefresh = node.environment().deadline(INTERVAL);
      requests.retain(node::isMember);
      requests.refresh(peer -> !peer.equals(node.self()));
    }
  }

  /** The requests that the other servers have answered, as last reported. */
  public ApiCounts requestsElsewhere(String account) {
    return node.state().members().stream()
        .map(server -> requests.rows(server.id()).getOrDefault(account, ApiCounts.NONE))
        .reduce(ApiCounts.NONE, ApiCounts::plus);
  }

  /** The bytes of all replicas as last reported, without waiting. Consumers are not counted. */
  public AccountStreams.Usage bytes(String account) {
    AccountBytes bytes = billed(account);
    return new AccountStreams.Usage(bytes.total(Storage.MEMORY), bytes.total(Storage.FILE), 0);
  }

  /** The consumers of the streams that this server leads, by the name of the tier. */
  private CompletionStage<Map<String, Object>> here(String account) {
    AccountStreams streams = node.local().streams(account);
    return Stages.successes(
            streams.names().stream()
                .filter(name -> node.leads(new StreamId(account, name)))
                .map(name -> node.local().consumers(account).countByReplicas(name))
                .toList())
        .thenApply(
            parts -> {
              Map<Integer, Integer> sums = new HashMap<>();
              parts.forEach(part -> part.forEach((tier, n) -> sums.merge(tier, n, Integer::sum)));
              Map<String, Object> tiers = new HashMap<>();
              sums.forEach(
                  (tier, sum) -> tiers.put(AccountLimits.tierName(tier), Map.of(CONSUMERS, sum)));
              return tiers;
            });
  }

  /** The usage by the name of the tier. Consumers count on the servers that answer in time. */
  public CompletionStage<Map<String, AccountStreams.Usage>> of(String account) {
    return node.control().begin(() -> surveys.get(account));
  }

  private CompletionStage<Map<String, AccountStreams.Usage>> ask(String account) {
    Set<String> holders =
        node.state().streams(account).stream()
            .flatMap(stream -> stream.peers().stream())
            .collect(Collectors.toSet());
    Deadline deadline = node.environment().deadline(PATIENCE);
    List<CompletionStage<JsonObject>> calls =
        holders.stream()
            .map(peer -> node.calls().call(peer, USAGE, Map.of("account", account), deadline))
            .toList();
    CompletionStage<List<JsonObject>> counted = Stages.successes(calls);
    // Those calls wait for earlier publishes, so the sizes that follow include them.
    return counted
        .thenComposeAsync(_ -> node.sizes().refresh(holders::contains), node.control())
        .thenCombine(counted, (_, servers) -> byTier(billed(account), servers));
  }

  private AccountBytes billed(String account) {
    return AccountBytes.billed(node.state().streams(account), node.sizes()::latest);
  }

  private static Map<String, AccountStreams.Usage> byTier(
      AccountBytes bytes, List<JsonObject> servers) {
    Map<String, AccountStreams.Usage> tiers = new HashMap<>();
    for (int replicas = 1; replicas <= AccountBytes.TIERS; replicas++) {
      String tier = AccountLimits.tierName(replicas);
      tiers.put(
          tier,
          new AccountStreams.Usage(
              bytes.get(Storage.MEMORY, replicas),
              bytes.get(Storage.FILE, replicas),
              servers.stream().mapToInt(each -> (int) each.object(tier).number(CONSUMERS)).sum()));
    }
    return tiers;
  }
}
