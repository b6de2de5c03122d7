package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import java.util.PriorityQueue;

/** When the streams of a shard look for expired messages, in ns since 1970. Owner: the shard. */
final class Alarms {
  private static final long NEVER = Long.MAX_VALUE;

  private record Alarm(long time, Stream stream) {}

  private final PriorityQueue<Alarm> queue =
      new PriorityQueue<>((one, other) -> Long.compare(one.time(), other.time()));

  /** Sets the alarm of a stream, unless it has an earlier one. */
  void set(Stream stream, long time) {
    if (time < stream.expiry().alarmed()) {
      stream.expiry().alarmed(time);
      queue.add(new Alarm(time, stream));
    }
  }

  long due() {
    return queue.isEmpty() ? NEVER : queue.peek().time();
  }

  void run(long now) {
    while (!queue.isEmpty() && queue.peek().time() <= now) {
      Alarm alarm = queue.remove();
      Stream stream = alarm.stream();
      if (stream.expiry().alarmed() == alarm.time()) {
        stream.expiry().alarmed(NEVER);
        set(stream, stream.expire(now));
      }
    }
  }
}
