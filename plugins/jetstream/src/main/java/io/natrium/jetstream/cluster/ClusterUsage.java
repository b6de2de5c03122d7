package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamInfo;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the streams of an account take on all servers (JSC-20). A server asks the others when a
 * client wants to know, and once a second while an account with limits publishes. Thread: any.
 */
public final class ClusterUsage {

  private static final String USAGE = "usage";
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** What an account took here and, by tier, everywhere. */
  private record Sample(AccountStreams.Usage here, Map<String, AccountStreams.Usage> tiers) {}

  private final Node node;
  private final Map<String, Sample> samples = new ConcurrentHashMap<>();
  private final Set<String> publishing = ConcurrentHashMap.newKeySet();

  ClusterUsage(Node node) {
    this.node = node;
    node.calls().serve(USAGE, arguments -> here(arguments.text("account")));
  }

  private CompletionStage<Map<String, Object>> here(String account) {
    AccountStreams streams = node.local().streams(account);
    return Stages.successes(streams.names().stream().map(streams::info).toList())
        .thenApply(
            infos -> {
              Map<String, AccountStreams.Usage> tiers = new HashMap<>();
              infos.forEach(
                  info ->
                      tiers.merge(
                          AccountLimits.tierName(info.config().numReplicas()),
                          usage(account, info),
                          AccountStreams.Usage::plus));
              Map<String, Object> result = new HashMap<>();
              tiers.forEach(
                  (tier, sum) ->
                      result.put(
                          tier,
                          Map.of(
                              "memory",
                              sum.memory(),
                              "storage",
                              sum.storage(),
                              "consumers",
                              sum.consumers())));
              return result;
            });
  }

  /** The bytes of each replica count, the consumers only those of the leader. */
  private AccountStreams.Usage usage(String account, StreamInfo info) {
    long inMemory = info.config().storage() == Storage.MEMORY ? info.state().bytes() : 0;
    boolean leads = node.leads(new StreamId(account, info.config().name()));
    return new AccountStreams.Usage(
        inMemory, info.state().bytes() - inMemory, leads ? info.state().consumers() : 0);
  }

  /** The usage by the name of the tier, on the servers that answer in time. */
  public CompletionStage<Map<String, AccountStreams.Usage>> of(String account) {
    return node.control()
        .begin(
            () ->
                Stages.successes(
                    node.state().streams(account).stream()
                        .flatMap(stream -> stream.peers().stream())
                        .distinct()
                        .map(
                            peer ->
                                node.calls()
                                    .call(
                                        peer,
                                        USAGE,
                                        Map.of("account", account),
                                        Deadline.in(PATIENCE)))
                        .toList()))
        .thenApply(ClusterUsage::sum);
  }

  private static Map<String, AccountStreams.Usage> sum(List<JsonObject> servers) {
    Map<String, AccountStreams.Usage> tiers = new HashMap<>();
    for (JsonObject server : servers) {
      for (String tier : server.members().keySet()) {
        JsonObject part = server.object(tier);
        tiers.merge(
            tier,
            new AccountStreams.Usage(
                part.number("memory"), part.number("storage"), (int) part.number("consumers")),
            AccountStreams.Usage::plus);
      }
    }
    return tiers;
  }

  /** Measures the accounts that have published since the last call. */
  void sample() {
    for (String account : List.copyOf(publishing)) {
      publishing.remove(account);
      AccountStreams.Usage here = node.local().streams(account).usage();
      of(account).thenAccept(tiers -> samples.put(account, new Sample(here, tiers)));
    }
  }

  /** The streams of an account have changed, so its sample is out of date. */
  void changed(String account) {
    if (samples.containsKey(account)) {
      publishing.add(account);
    }
  }

  /**
   * Up to how many bytes of the account on this server a stream takes messages; -1 for any number.
   */
  public long allowance(String account, Storage kind, int replicas) {
    AccountLimits limits = node.local().limits(account).orElse(AccountLimits.NONE);
    long most = limits.tier(replicas).orElse(AccountLimits.NONE).max(kind);
    if (most < 0 || most > Long.MAX_VALUE / 2) {
      return -1;
    }
    publishing.add(account);
    Sample sample =
        samples.computeIfAbsent(
            account, name -> new Sample(node.local().streams(name).usage(), Map.of()));
    long left =
        limits.tiers().isEmpty()
            ? (most - sample.tiers().values().stream().mapToLong(tier -> tier.bytes(kind)).sum())
                / replicas
            : most
                - sample
                        .tiers()
                        .getOrDefault(AccountLimits.tierName(replicas), AccountStreams.Usage.NONE)
                        .bytes(kind)
                    / replicas;
    return Math.max(0, sample.here().bytes(kind) + left);
  }
}
