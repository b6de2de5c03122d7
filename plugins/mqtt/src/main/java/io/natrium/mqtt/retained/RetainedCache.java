package io.natrium.mqtt.retained;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.spi.session.Message;

/**
 * The retained messages of an account that are on the heap. The cache is made with its first
 * message, so that the first CONNACK does not wait for the library. Thread: any.
 */
final class RetainedCache {
  private static final long BYTES = 32 << 20;
  private static final int BYTES_PER_ENTRY = 200;

  /** Null until the first message. */
  private volatile Cache<RetainedEntry, Message> cache;

  void put(RetainedEntry entry, Message message) {
    (cache == null ? make() : cache).put(entry, message);
  }

  private synchronized Cache<RetainedEntry, Message> make() {
    if (cache == null) {
      cache =
          Caffeine.newBuilder()
              .maximumWeight(BYTES)
              .weigher(
                  (RetainedEntry entry, Message message) ->
                      BYTES_PER_ENTRY + message.buffer().length)
              .executor(Runnable::run)
              .build();
    }
    return cache;
  }

  /** The message, or null. */
  Message getIfPresent(RetainedEntry entry) {
    return cache == null ? null : cache.getIfPresent(entry);
  }

  void invalidate(RetainedEntry entry) {
    if (cache != null) {
      cache.invalidate(entry);
    }
  }
}
