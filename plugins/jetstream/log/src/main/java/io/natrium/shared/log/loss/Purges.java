package io.natrium.shared.log.loss;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.chunk.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The purges of streams that have lost messages. A purge cannot remove those, and no checkpoint
 * remembers it, so a repair learns of it here. Thread: any, but only one at a time saves.
 */
public final class Purges {
  static final String NAME = "PURGES";

  private static final String ALL = ">";

  /** More filters of a stream count as one purge of all subjects. */
  private static final int MAX_FILTERS = 1000;

  private final CheckedFile file;

  /** By stream and filter, the sequence before which the messages are purged. */
  private final Map<Long, Map<String, Long>> streams = new TreeMap<>();

  private byte[] saved;
  private boolean isSecret;

  Purges(Path shard) throws IOException {
    file = new CheckedFile(shard.resolve(NAME));
    Bytes from = file.read().orElse(new Bytes(new byte[1], 0));
    for (int left = from.getInt(); left > 0; left--) {
      long stream = from.get();
      long before = from.get();
      int length = from.getInt();
      add(stream, new String(from.array(), from.position(), length, UTF_8), before);
      from.position(from.position() + length);
    }
    saved = bytes().toArray();
  }

  /** Keeps no subjects from now on: each purge counts as one of all subjects. */
  synchronized void keepSecret() {
    isSecret = true;
    streams.values().forEach(Purges::widen);
  }

  private static void widen(Map<String, Long> filters) {
    long before = Collections.max(filters.values());
    filters.clear();
    filters.put(ALL, before);
  }

  /** Notes a purge of the messages before a sequence; an empty filter stands for all subjects. */
  public synchronized void add(long stream, String filter, long before) {
    Map<String, Long> filters = streams.computeIfAbsent(stream, any -> new TreeMap<>());
    filters.merge(filter.isEmpty() ? ALL : filter, before, Math::max);
    if (isSecret || filters.size() > MAX_FILTERS) {
      widen(filters);
    }
  }

  /** Whether a purge would have removed a message, given the filters that match its subject. */
  public synchronized boolean covers(long stream, long sequence, Predicate<String> matches) {
    return streams.getOrDefault(stream, Map.of()).entrySet().stream()
        .anyMatch(purge -> sequence < purge.getValue() && matches.test(purge.getKey()));
  }

  /** Blocks if there are changes. */
  void save() throws IOException {
    Bytes content = bytes();
    if (!Arrays.equals(saved, content.toArray())) {
      file.write(content);
      saved = content.toArray();
    }
  }

  private synchronized Bytes bytes() {
    Bytes to = new Bytes().put(streams.values().stream().mapToInt(Map::size).sum());
    streams.forEach(
        (stream, filters) ->
            filters.forEach(
                (filter, before) -> {
                  byte[] text = filter.getBytes(UTF_8);
                  to.put(stream).put(before).put(text.length).put(text, 0, text.length);
                }));
    return to;
  }
}
