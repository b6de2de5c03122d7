package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts subscriptions by account and stream. Thread: one writer at a time, and any readers. */
final class StreamInterest {
  private final Map<String, Map<ByteBuffer, Integer>> counts = new ConcurrentHashMap<>();

  void changed(String account, String stream, int weight) {
    Map<ByteBuffer, Integer> streams =
        counts.computeIfAbsent(account, any -> new ConcurrentHashMap<>());
    ByteBuffer name = ByteBuffer.wrap(stream.getBytes(UTF_8));
    if (weight > 0) {
      streams.merge(name, 1, Integer::sum);
    } else {
      streams.computeIfPresent(name, (any, count) -> count == 1 ? null : count - 1);
    }
    counts.remove(account, Map.of());
  }

  /** Does not allocate or lock. */
  boolean contains(String account, ByteBuffer stream) {
    Map<ByteBuffer, Integer> streams = counts.get(account);
    return streams != null && streams.containsKey(stream);
  }
}
