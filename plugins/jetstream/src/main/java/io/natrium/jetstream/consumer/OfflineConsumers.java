package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.consumer.running.RecoveredConsumers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consumers of an offline stream (VER-03). They stay as their records left them, until a
 * release that can run them starts. Owner: the shard.
 *
 * @param stream number of the stream
 * @param reason why the stream is offline
 */
record OfflineConsumers(long stream, String reason, RecoveredConsumers kept) {

  /** Why each consumer is offline, in the order of the names. */
  Map<String, String> reasons() {
    Map<String, String> reasons = kept.reasons(stream);
    reasons.replaceAll((name, own) -> own.isEmpty() ? reason : own);
    return reasons;
  }

  /** Why a consumer is offline; rejects a name that none has. */
  String reason(String name) {
    String found = reasons().get(name);
    ErrorCode.CONSUMER_NOT_FOUND.when(found == null);
    return found;
  }

  AccountConsumers.Listing list(int offset, int limit) {
    Map<String, String> all = reasons();
    Map<String, String> part = new TreeMap<>();
    all.keySet().stream().skip(offset).limit(limit).forEach(name -> part.put(name, all.get(name)));
    return new AccountConsumers.Listing(all.size(), List.of(), part);
  }
}
