package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.ApiCounts;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.json.JsonOut;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Requests about the account, and those that make sense in a cluster only. Thread: any. */
final class AccountEndpoints {

  private AccountEndpoints() {}

  static List<Endpoint> all() {
    return List.of(
        Endpoint.info("INFO", 0, "account_info", AccountEndpoints::info),
        clustered("STREAM.LEADER.STEPDOWN", 1, "stream_leader_stepdown"),
        clustered("STREAM.PEER.REMOVE", 1, "stream_remove_peer"),
        clustered("STREAM.PEER.EVACUATE", 1, "stream_evacuate_peer"),
        clustered("STREAM.CANCEL_MOVE", 1, "stream_cancel_move"),
        clustered("CONSUMER.LEADER.STEPDOWN", 2, "consumer_leader_stepdown"),
        clustered("CONSUMER.PEER.REMOVE", 2, "consumer_remove_peer"),
        clustered("CONSUMER.PEER.EVACUATE", 2, "consumer_evacuate_peer"));
  }

  private static Endpoint clustered(String path, int names, String type) {
    return Endpoint.request(
        path,
        names,
        type,
        call -> CompletableFuture.failedStage(ErrorCode.CLUSTER_REQUIRED.exception()));
  }

  private static CompletionStage<Consumer<JsonOut>> info(ApiCall call) {
    return CompletableFuture.completedStage(
        info(
            call,
            Map.of(AccountLimits.tierName(1), call.served().streams().usage()),
            ApiCounts.NONE));
  }

  /**
   * Describes the account of a request.
   *
   * @param usage what its streams take, by the name of their tier
   * @param elsewhere the requests that other servers have answered
   */
  static Consumer<JsonOut> info(
      ApiCall call, Map<String, AccountStreams.Usage> usage, ApiCounts elsewhere) {
    ApiCounts requests = call.account().counts().plus(elsewhere);
    AccountLimits limits = call.served().limits();
    return out -> {
      List<StreamConfig> configs = call.served().streams().configs();
      usage(configs, usage, tier -> true, out);
      limits(limits.tiers().isEmpty() ? limits : AccountLimits.UNSET, out.name("limits"));
      out.optional("domain", call.options().domain());
      out.name("api").beginObject().name("level").value(Versions.LEVEL);
      out.name("total").value(requests.total());
      out.name("errors").value(requests.errors()).endObject();
      if (!limits.tiers().isEmpty()) {
        out.name("tiers").beginObject();
        for (String tier : tiers(configs, limits)) {
          List<StreamConfig> ofTier =
              configs.stream().filter(one -> tier(one).equals(tier)).toList();
          usage(ofTier, usage, tier::equals, out.name(tier).beginObject());
          limits(limits.tiers().getOrDefault(tier, AccountLimits.UNSET), out.name("limits"));
          out.endObject();
        }
        out.endObject();
      }
    };
  }

  /** The tiers with limits, and those that were taken away and still have streams. */
  private static Set<String> tiers(List<StreamConfig> configs, AccountLimits limits) {
    Set<String> tiers = new TreeSet<>(limits.tiers().keySet());
    configs.forEach(config -> tiers.add(tier(config)));
    return tiers;
  }

  private static String tier(StreamConfig config) {
    return AccountLimits.tierName(config.numReplicas());
  }

  /** Writes what the streams of some tiers take, into an open object. */
  private static void usage(
      List<StreamConfig> configs,
      Map<String, AccountStreams.Usage> usage,
      Predicate<String> tiers,
      JsonOut out) {
    AccountStreams.Usage sum =
        usage.keySet().stream()
            .filter(tiers)
            .map(usage::get)
            .reduce(AccountStreams.Usage.NONE, AccountStreams.Usage::plus);
    long[] reserved = new long[Storage.values().length];
    for (StreamConfig config : configs) {
      reserved[config.storage().ordinal()] += Math.max(0, ArchivePolicy.reservedBytes(config));
    }
    out.name("memory").value(sum.memory()).name("storage").value(sum.storage());
    out.name("reserved_memory").value(reserved[Storage.MEMORY.ordinal()]);
    out.name("reserved_storage").value(reserved[Storage.FILE.ordinal()]);
    out.name("streams").value(configs.size()).name("consumers").value(sum.consumers());
  }

  private static void limits(AccountLimits limits, JsonOut out) {
    out.beginObject();
    out.name("max_memory").value(limits.maxMemory());
    out.name("max_storage").value(limits.maxStorage());
    out.name("max_streams").value(limits.maxStreams());
    out.name("max_consumers").value(limits.maxConsumers());
    out.name("max_ack_pending").value(limits.maxAckPending());
    out.name("memory_max_stream_bytes").value(limits.memoryMaxStreamBytes());
    out.name("storage_max_stream_bytes").value(limits.storageMaxStreamBytes());
    out.name("max_bytes_required").value(limits.maxBytesRequired());
    out.endObject();
  }
}
