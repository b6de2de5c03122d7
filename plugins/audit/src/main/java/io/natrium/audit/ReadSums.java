package io.natrium.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.audit.ReadSubject.Way;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sums the reads of an interval by client and stream. Only the first read of a sum allocates.
 * Thread: any; a thread locks one of many probes, so loops seldom meet.
 */
@SuppressWarnings("EnumOrdinal") // the index of a count
final class ReadSums {

  private static final int PROBES = 64;
  private static final List<Way> WAYS = List.of(Way.values());

  /**
   * A client, without the name that it gives itself, and a stream. A probe is a key that is filled
   * again for each look-up, and is never put into the map.
   */
  private static final class Key {
    private Actor actor = Actor.SERVER;
    private String account = "";

    /** The domain, a dot and the stream; empty for the overflow of a user. */
    private final byte[] name;

    private int length;

    Key(int capacity) {
      name = new byte[capacity];
    }

    void append(byte[] bytes, int from, int to) {
      System.arraycopy(bytes, from, name, length, to - from);
      length += to - from;
    }

    Key copy(Actor of, int nameLength) {
      Key copy = new Key(nameLength);
      copy.actor = of;
      copy.account = account;
      copy.append(name, 0, nameLength);
      return copy;
    }

    @Override
    public boolean equals(Object object) {
      return object instanceof Key other
          && Arrays.equals(name, 0, length, other.name, 0, other.length)
          && account.equals(other.account)
          && actor.user().equals(other.actor.user())
          && actor.account().equals(other.actor.account())
          && actor.host().equals(other.actor.host())
          && actor.protocol().equals(other.actor.protocol());
    }

    @Override
    public int hashCode() {
      int hash = (account.hashCode() * 31 + actor.user().hashCode()) * 31 + actor.host().hashCode();
      for (int i = 0; i < length; i++) {
        hash = hash * 31 + name[i];
      }
      return hash;
    }
  }

  private static final class Probe {
    private final ReadSubject subject = new ReadSubject();
    private final Key key = new Key(512);
  }

  private static final class Sum {
    private final AtomicLongArray counts = new AtomicLongArray(WAYS.size());
    private final long first;
    private volatile long last;

    Sum(long first) {
      this.first = first;
    }
  }

  private record Interval(Map<Key, Sum> sums, KeyQuota quota) {
    Interval(int maxKeys) {
      this(new ConcurrentHashMap<>(), new KeyQuota(maxKeys));
    }
  }

  private final RecordFormat format;
  private final Backlog backlog;
  private final int maxKeys;
  private final Probe[] probes = new Probe[PROBES];
  private volatile Interval interval;

  ReadSums(RecordFormat format, Backlog backlog, int maxKeys) {
    this.format = format;
    this.backlog = backlog;
    this.maxKeys = maxKeys;
    interval = new Interval(maxKeys);
    Arrays.setAll(probes, index -> new Probe());
  }

  /**
   * Counts a request if it reads.
   *
   * @param isOwnAccount whether it is that of the trail, where a reader that follows the trail
   *     would pull and acknowledge the records of its own pulls for ever
   */
  void add(Actor actor, String account, Message request, boolean isOwnAccount) {
    Probe probe = probes[(int) (Thread.currentThread().threadId() % PROBES)];
    synchronized (probe) {
      ReadSubject subject = probe.subject;
      Way way = subject.read(request);
      if (way == null || (isOwnAccount && (way == Way.PULL || way == Way.ACK))) {
        return;
      }
      Key key = probe.key;
      key.actor = actor;
      key.account = account;
      key.length = 0;
      key.append(request.buffer(), subject.domainStart(), subject.domainEnd());
      key.name[key.length++] = '.';
      key.append(request.buffer(), subject.streamStart(), subject.streamEnd());
      long now = format.now();
      Interval current = interval;
      Sum sum = current.sums().get(key);
      if (sum == null) {
        sum = begin(current, key, now);
      }
      if (sum == null) {
        backlog.lose(1, now);
      } else {
        sum.counts.incrementAndGet(way.ordinal());
        sum.last = now;
      }
    }
  }

  private static @Nullable Sum begin(Interval current, Key probe, long now) {
    Actor actor = probe.actor;
    Actor owner = new Actor(actor.account(), actor.user(), "", "", "");
    boolean hasRoom = current.quota().take(owner.json());
    Key key =
        hasRoom
            ? probe.copy(
                new Actor(actor.account(), actor.user(), actor.host(), actor.protocol(), ""),
                probe.length)
            : probe.copy(owner, 0);
    return current
        .sums()
        .computeIfAbsent(
            key, absent -> hasRoom || current.quota().takeOverflow() ? new Sum(now) : null);
  }

  /** Records the sums, and begins a new interval. */
  synchronized void flush() {
    Interval ended = interval;
    interval = new Interval(maxKeys);
    for (Probe probe : probes) {
      synchronized (probe) { // a read that still counts in the ended interval holds it
        probe.key.length = 0;
      }
    }
    ended.sums().forEach(this::record);
  }

  private void record(Key key, Sum sum) {
    String name = new String(key.name, UTF_8);
    Map<String, String> details = new HashMap<>();
    details.put("domain", name.substring(0, Math.max(0, name.indexOf('.'))));
    details.put("stream", name.substring(name.indexOf('.') + 1));
    details.values().removeIf(String::isEmpty);
    Consumer<JsonOut> fields =
        out -> {
          RecordFormat.period(out, sum.first, sum.last).name("requests").beginObject();
          WAYS.forEach(
              way -> out.optional(RecordFormat.lowerCase(way), sum.counts.get(way.ordinal())));
          out.endObject().optional("overflow", name.isEmpty());
        };
    backlog.add(
        format.of("read", "read", key.actor, key.account, details, fields),
        WAYS.stream().mapToLong(way -> sum.counts.get(way.ordinal())).sum());
  }
}
