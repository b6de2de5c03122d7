package io.natrium.jetstream.shard;

import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the messages that have reached a stream, and were neither stored nor refused to
 * their publishers. It needs no shard, so it also works while a disk hangs. Thread: any.
 */
@NullMarked
public final class StreamDrops {

  private static final Logger LOG = LoggerFactory.getLogger(StreamDrops.class);

  /** Streams whose counts are kept once they are logged; those with the latest drops. */
  private static final int KEPT_STREAMS = 100;

  /** Beyond so many streams that wait for their line in the log, drops count without a name. */
  private static final int MAX_STREAMS = 1000;

  private static final int MAX_REASONS = 4;
  private static final int LINES_PER_REPORT = 10;
  private static final int REPORTS_PER_LINE = 10;

  private record Key(String account, String stream) {}

  private static final Key OTHERS = new Key("", "");

  /** All but the first three fields are guarded by the lock of the whole. */
  private static final class Count {
    final AtomicLong unseen = new AtomicLong();
    volatile String reason = "";
    final Set<String> unloggedReasons = new CopyOnWriteArraySet<>();
    long dropped;
    long logged;
    long nextLine;
    Instant last = WallClock.instant();
  }

  private final Map<Key, Count> counts = new ConcurrentHashMap<>();
  private final LongAdder total = new LongAdder();
  private long reports;

  void add(String account, String stream, long messages, String reason) {
    Key key = new Key(account, stream);
    total.add(messages);
    counts.compute(
        counts.size() < MAX_STREAMS || counts.containsKey(key) ? key : OTHERS,
        (same, known) -> {
          Count count = known == null ? new Count() : known;
          count.reason = reason;
          if (count.unloggedReasons.size() < MAX_REASONS) {
            count.unloggedReasons.add(reason);
          }
          count.unseen.addAndGet(messages);
          return count;
        });
  }

  /** Logs new drops, of each stream at most at every tenth call. Call it once a second. */
  public synchronized void report() {
    reports++;
    List<Map.Entry<Key, Count>> all = latestFirst();
    all.stream()
        .filter(each -> each.getValue().nextLine <= reports && isUnlogged(each.getValue()))
        .sorted(Comparator.comparingLong(each -> each.getValue().nextLine))
        .limit(LINES_PER_REPORT)
        .forEach(this::log);
    for (Map.Entry<Key, Count> old : all.subList(Math.min(KEPT_STREAMS, all.size()), all.size())) {
      counts.computeIfPresent(old.getKey(), (key, count) -> isUnlogged(count) ? count : null);
    }
  }

  /** Logs all that is left, because JetStream ends. */
  public synchronized void reportAll() {
    latestFirst().stream().filter(each -> isUnlogged(each.getValue())).forEach(this::log);
  }

  private static boolean isUnlogged(Count count) {
    return count.dropped > count.logged || count.unseen.get() > 0;
  }

  private List<Map.Entry<Key, Count>> latestFirst() {
    List<Map.Entry<Key, Count>> all = new ArrayList<>(counts.entrySet());
    for (Map.Entry<Key, Count> each : all) {
      long unseen = each.getValue().unseen.getAndSet(0);
      if (unseen > 0) {
        each.getValue().dropped += unseen;
        each.getValue().last = WallClock.instant();
      }
    }
    all.sort(Comparator.comparing(each -> each.getValue().last, Comparator.reverseOrder()));
    return all;
  }

  private void log(Map.Entry<Key, Count> entry) {
    Key key = entry.getKey();
    Count count = entry.getValue();
    List<String> reasons = List.copyOf(count.unloggedReasons);
    reasons.forEach(count.unloggedReasons::remove);
    LOG.warn(
        "Dropped {} messages for {}: {}",
        count.dropped - count.logged,
        key.equals(OTHERS)
            ? "further streams"
            : "stream " + Quoted.of(key.stream()) + " of account " + Quoted.of(key.account()),
        reasons.isEmpty() ? count.reason : String.join("; ", reasons));
    count.logged = count.dropped;
    count.nextLine = reports + REPORTS_PER_LINE;
  }

  /** Writes the total, and the streams with the latest drops. */
  public synchronized void describe(JsonOut out) {
    out.beginObject().name("total").value(total.sum()).name("streams").beginArray();
    List<Map.Entry<Key, Count>> all = latestFirst();
    for (Map.Entry<Key, Count> each : all.subList(0, Math.min(KEPT_STREAMS, all.size()))) {
      Count count = each.getValue();
      out.beginObject().name("account").value(each.getKey().account());
      out.name("stream").value(each.getKey().stream()).name("dropped").value(count.dropped);
      out.name("last").value(count.last.toString()).name("reason").value(count.reason).endObject();
    }
    out.endArray().endObject();
  }
}
