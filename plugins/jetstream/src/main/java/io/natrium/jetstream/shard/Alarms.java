package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** When the streams of a shard look for expired messages. Owner: the shard. */
final class Alarms {
  private static final long NEVER = Long.MAX_VALUE;

  /** What an alarm costs at least, in the steps of a {@link WorkMeter}. */
  private static final long ALARM_STEPS = 2 << 10;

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

  /** The streams whose alarms have rung. */
  private final FairQueue<Stream> ringing = new FairQueue<>();

  private final WorkMeter meter;
  private long count;

  Alarms(WorkMeter meter) {
    this.meter = meter;
  }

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
    if (!ringing.isEmpty()) {
      return 0;
    }
    return queue.isEmpty() ? NEVER : queue.first().time();
  }

  void run(long now) {
    while (!queue.isEmpty() && queue.first().time() <= now) {
      Stream stream = queue.pollFirst().stream();
      byStream.remove(stream);
      stream.expiry().alarmed(Long.MIN_VALUE); // it needs no other alarm before its turn
      ringing.add(stream.account(), stream);
    }
    if (!ringing.isEmpty()) {
      ringing.runRound(meter, ALARM_STEPS, stream -> ring(stream, now));
    }
  }

  private void ring(Stream stream, long now) {
    stream.expiry().alarmed(NEVER);
    set(stream, stream.expire(now));
  }
}
