package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** When the streams of a shard look for expired messages, in ns since 1970. Owner: the shard. */
final class Alarms {
  private static final long NEVER = Long.MAX_VALUE;

  /** Alarms of the same time ring in the order of their numbers. */
  private record Alarm(long time, long number, Stream stream) {}

  private final NavigableSet<Alarm> queue =
      new TreeSet<>(
          (one, other) ->
              one.time() == other.time()
                  ? Long.compare(one.number(), other.number())
                  : Long.compare(one.time(), other.time()));

  /** A replaced alarm leaves the queue, where it would hold its stream for as long as max_age. */
  private final Map<Stream, Alarm> byStream = new IdentityHashMap<>();

  private long count;

  /** Sets the alarm of a stream, unless it has an earlier one. */
  void set(Stream stream, long time) {
    if (time < stream.expiry().alarmed()) {
      stream.expiry().alarmed(time);
      Alarm alarm = new Alarm(time, count++, stream);
      Alarm replaced = byStream.put(stream, alarm);
      if (replaced != null) {
        queue.remove(replaced);
      }
      queue.add(alarm);
    }
  }

  long due() {
    return queue.isEmpty() ? NEVER : queue.first().time();
  }

  void run(long now) {
    while (!queue.isEmpty() && queue.first().time() <= now) {
      Stream stream = queue.pollFirst().stream();
      byStream.remove(stream);
      stream.expiry().alarmed(NEVER);
      set(stream, stream.expire(now));
    }
  }
}
