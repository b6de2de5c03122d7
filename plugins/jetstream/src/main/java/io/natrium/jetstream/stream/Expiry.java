package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.Stream.NEVER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.MqttHeaders;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.messages.Era;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timeline;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.time.WallClock;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Removes the messages of a stream that are too old, by the age that the stream allows or by a time
 * of their own, and leaves markers for subjects that become empty. Owner: the shard.
 */
public final class Expiry {

  /** In records of expired messages in place of a ticket. */
  static final long TICKET = -1;

  /** A little more than that, as the index counts time. */
  private static final long MILLISECOND = 1 << 20;

  /** The ns after which a failed read is repeated. */
  private static final long RETRY_DELAY = 1_000_000_000;

  /** The ns between two steps of indexing subjects by token, in which other streams work. */
  private static final long INDEXING_PAUSE = 10_000_000;

  /** The max ns between two looks at an expired MQTT message that is in flight. */
  private static final long MAX_IN_FLIGHT_DELAY = 60 * RETRY_DELAY;

  private final long number;
  private final RecordLog log;
  private final StreamMessages messages;
  private final Ingest ingest;
  private final Timeline timeline;
  private final DuplicateWindow ids;
  private final Expiries expiries = new Expiries();
  private final PublishHeaders headers = new PublishHeaders();
  private final Removal removal = new Removal();
  private final Record record = new Record();
  private final Entry entry = new Entry();
  private final Waiter waiter;
  private LongConsumer onDue = time -> {};

  /** Messages that stay whatever the age of the stream's messages is. */
  private Set<Long> lasting = new HashSet<>();

  /** How many messages of each subject expire now. */
  private final Map<Integer, Integer> leaving = new HashMap<>();

  private StreamConfig config;
  private boolean isOfMqtt;

  /** Null unless this server has led the stream of MQTT. */
  private BacklogScan scan;

  /** Messages that are looked at for the next record at most. */
  private int batch = RemovalPlan.FIRST_BATCH;

  /** When the shard looked last. */
  private long looked;

  /** How old messages get, and for how long ids are known, in ns. */
  private long maxAge;

  private long window;

  /** The end dates of recovered messages with a TTL while the clock is not set; null for none. */
  private Expiries undated;

  /** No message expires by its age before this time, because a read has failed. */
  private long retryAt;

  /** Expired messages whose record is in flight. */
  private long[] ending = {};

  /** When the shard looks for expired messages. */
  private long alarmed = NEVER;

  /** When that would be earlier, by what was applied since the shard looked. */
  private long wanted = NEVER;

  Expiry(
      long number,
      StreamConfig config,
      RecordLog log,
      StreamMessages messages,
      Ingest ingest,
      DuplicateWindow ids) {
    this.number = number;
    take(config);
    this.log = log;
    this.messages = messages;
    timeline = messages.timeline();
    this.ingest = ingest;
    this.ids = ids;
    waiter = Waiter.retrying(this::wake);
  }

  void onDue(LongConsumer newListener) {
    onDue = newListener;
  }

  /** Has the shard look at once, although nothing was applied. */
  public void wake() {
    onDue.accept(0);
  }

  /** When the shard looks for expired messages; {@link Stream#NEVER} if it does not. */
  public long alarmed() {
    return alarmed;
  }

  public void alarmed(long time) {
    alarmed = time;
  }

  /** When the shard should look because of what was applied since the last call. */
  long wanted() {
    long time = wanted;
    wanted = NEVER;
    return time;
  }

  /** Has the shard look at a time, or earlier. */
  void want(long time) {
    wanted = Math.min(wanted, time);
  }

  /** Adds records of what became too old; gives the time at which to look again. */
  long expire(long now) {
    looked = now;
    if (ending.length > 0 || waiter.isWaiting()) {
      return NEVER; // again when those that are ending are gone, or the load has ended
    }
    ids.forgetBefore(window > 0 ? now - window : NEVER);
    followClock();
    if (isOfMqtt) {
      scanBacklog(now);
    }
    // A message may be due twice. Counted twice, it would let a marker remove live messages.
    Set<Long> byTtl = new HashSet<>();
    LongStream.Builder expired = LongStream.builder();
    leaving.clear();
    boolean isMore = expireByTime(now, byTtl) | expireByAge(now, byTtl, expired);
    batch = isMore ? RemovalPlan.batchAfter(batch) : batch;
    byTtl.forEach(expired::add);
    ending = expired.build().sorted().toArray();
    spend((long) WorkMeter.REMOVAL * ending.length);
    if (ending.length > 0) {
      removal.begin();
      for (long sequence : ending) {
        removal.add(sequence, sequence);
      }
      log.add(removal.finish(record, number, TICKET, now));
    }
    if (waiter.isWaiting()) {
      return NEVER;
    }
    return isMore ? now + 1 : Math.min(due(), scan == null ? NEVER : scan.due());
  }

  /** Forgets old ids, which is all that a follower does; gives the time at which to look again. */
  long forgetIds(long now) {
    ids.forgetBefore(now - window);
    return ids.count() == 0 ? NEVER : Math.max(now + MILLISECOND, ids.oldest() + 2 * window);
  }

  /** Chunks that releases before 0.5.0 have sealed lack the expiry of MQTT messages. */
  private void scanBacklog(long now) {
    if (scan == null) {
      scan =
          new BacklogScan(
              messages.queries(),
              messages.firstSequence(),
              messages.lastSequence(),
              this::wake,
              each -> noteLife(each, headers.read(each.message())));
    }
    scan.run(record, now);
    headers.release();
  }

  private void followClock() {
    if (timeline.awaitsClock(1) && timeline.clock().date() >= WallClock.EARLIEST) {
      long offset = timeline.clockIsSet();
      while (undated != null && undated.due() != Expiries.NONE) {
        long end = undated.due() - offset;
        expiries.add(undated.poll(), end);
      }
      undated = null;
    }
  }

  /** Those that say when. */
  private boolean expireByTime(long now, Set<Long> expired) {
    int left = batch;
    WorkMeter meter = messages.queries().readers().meter();
    long maxSteps = isOfMqtt ? meter.steps() + WorkMeter.ROUND : NEVER;
    while (dueByTtl() <= now && left > 0 && !waiter.isWaiting()) {
      long due = expiries.due();
      long sequence = expiries.poll();
      if (messages.queries().prepareRemoval(sequence, waiter) == Lookup.PENDING) {
        expiries.putBack(sequence, due);
      } else if (!expired.contains(sequence)
          && messages.queries().find(sequence, entry, waiter) == Lookup.FOUND) {
        boolean stays = isOfMqtt && isInQos2Exchange(sequence);
        if (!stays && leave(sequence, entry.subject, now)) {
          expired.add(sequence);
        } else if (waiter.isWaiting()) {
          expiries.putBack(sequence, due);
        } else {
          long delay = stays ? (now - timeline.storedAt(sequence, entry.time())) / 4 : 0;
          expiries.add(sequence, now + Math.max(RETRY_DELAY, Math.min(MAX_IN_FLIGHT_DELAY, delay)));
        }
      }
      left = meter.steps() < maxSteps ? left - 1 : 0;
    }
    return left == 0;
  }

  /** Such a message must not expire (MQTT-4.3.3-7). True also if that cannot be told now. */
  private boolean isInQos2Exchange(long sequence) {
    if (messages.queries().describe(sequence, record) == Lookup.FOUND
        && !messages.mayBeInFlight(record)) {
      return false;
    }
    ReadResult read = messages.queries().read(sequence, record, waiter);
    return read == ReadResult.PENDING
        || read == ReadResult.FAILED
        || (read == ReadResult.FOUND && MqttHeaders.allowsQos2(record.message()));
  }

  private boolean hasTtl() {
    // A sealed stream takes no marker, so watchers would never learn that a key has expired.
    boolean cannotMark = config.sealed() && !config.subjectDeleteMarkerTtl().isZero();
    return (config.allowMsgTtl() && !cannotMark) || isOfMqtt;
  }

  private boolean expireByAge(long now, Set<Long> byTtl, LongStream.Builder expired) {
    int left = batch;
    long from = messages.firstSequence();
    while (maxAge > 0 && left > 0 && from <= messages.lastSequence()) {
      Lookup next = nextToAge(from);
      if (dueByAge(next) > now) {
        from = timeline.nextEra(from);
        continue;
      }
      if (messages.pages().awaitIfPending(next, entry, waiter) != Lookup.FOUND) {
        break;
      }
      long sequence = entry.sequence;
      if (!hasTtl() || !(lasting.contains(sequence) || byTtl.contains(sequence))) {
        if (!leave(sequence, entry.subject, now)) {
          retryAt = retryTime(now);
          break;
        }
        expired.add(sequence);
      }
      left--;
      timeline.eraOf(sequence).aged = sequence + 1;
    }
    return left == 0;
  }

  /** Looks up the oldest message that may still expire, from a sequence to the end of its era. */
  private Lookup nextToAge(long from) {
    Lookup next = messages.pages().index().next(Math.max(from, timeline.eraOf(from).aged), entry);
    return entry.sequence < timeline.nextEra(from) ? next : Lookup.ABSENT;
  }

  /** When {@link #entry} is too old, at the earliest. The index knows dates to a millisecond. */
  private long dueByAge(Lookup lookup) {
    if (lookup == Lookup.ABSENT) {
      return NEVER;
    }
    Era era = timeline.eraOf(entry.sequence);
    long date = entry.time();
    if (lookup == Lookup.PENDING) {
      boolean isOfEra = messages.pages().firstSequence(entry.sequence) >= era.first();
      date = Math.max(era.agedDate, isOfEra ? messages.pages().firstTime(entry.sequence) : 0);
    } else {
      era.agedDate = date;
    }
    return era.storedAt(date) + MILLISECOND + maxAge;
  }

  private long retryTime(long now) {
    return waiter.isWaiting() ? now : now + RETRY_DELAY;
  }

  /**
   * Stores a marker behind the last message of a subject, if the stream wants one.
   *
   * @return false if the message has to stay, because it cannot be read or marked at the moment
   */
  private boolean leave(long sequence, int subject, long now) {
    SubjectIndex subjects = messages.subjects();
    if (config.subjectDeleteMarkerTtl().isZero()
        || leaving.merge(subject, 1, Integer::sum) < subjects.count(subject)
        || subjects.flights(subject) > 0) {
      return true;
    }

    String name = new String(subjects.subject(subject), UTF_8);
    ReadResult read = messages.queries().read(sequence, record, waiter);
    if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
      return false;
    }
    boolean isMarker = read == ReadResult.FOUND && headers.read(record.message()).isMarker();
    headers.release();
    if (isMarker) {
      return true;
    }
    String block =
        "NATS/1.0\r\nNats-Marker-Reason: MaxAge\r\nNats-TTL: "
            + GoDuration.format(config.subjectDeleteMarkerTtl())
            + "\r\nNats-Rollup: sub\r\n\r\n";
    Message marker = Message.of(name, null, block.getBytes(UTF_8), new byte[0]);
    return ingest.publishOwn(marker, Ingest.Own.MARKER, now, new Answer()) == Outcome.STORE;
  }

  private long dueByTtl() {
    return hasTtl() ? expiries.due() : NEVER;
  }

  /** Frees what it knows of messages, because the stream has none. */
  void clear() {
    expiries.clear();
    undated = null;
    lasting = new HashSet<>();
  }

  /** Bytes of heap for messages with a time to live. */
  long memory() {
    return expiries.memory() + (undated == null ? 0 : undated.memory()) + 64L * lasting.size();
  }

  /** When something is too old. */
  long due() {
    long due = dueByTtl();
    for (long from = messages.firstSequence();
        maxAge > 0 && from <= messages.lastSequence();
        from = timeline.nextEra(from)) {
      due = Math.min(due, Math.max(retryAt, dueByAge(nextToAge(from))));
    }
    if (ids.count() > 0) {
      due = Math.min(due, ids.oldest() + 2 * window);
    }
    return due;
  }

  /** Takes the time of a message. */
  void noteAge(Record stored) {
    long time = timeline.storedAt(stored.sequence(), stored.time());
    if (maxAge > 0 && time + maxAge + MILLISECOND < alarmed) {
      wanted = Math.min(wanted, time + maxAge + MILLISECOND);
    }
    want(indexingDue(time));
  }

  /** Indexes new subjects by token, on the stream's timer; gives the time of the next step. */
  long indexTokens(long now) {
    spend(messages.subjects().isIndexingDue() ? WorkMeter.ROUND : 0);
    messages.subjects().indexTokens();
    return indexingDue(now);
  }

  private void spend(long steps) {
    messages.queries().readers().meter().spend(steps);
  }

  private long indexingDue(long now) {
    return messages.subjects().isIndexingDue() ? now + INDEXING_PAUSE : NEVER;
  }

  /**
   * Takes the id of a message that is applied; it may be empty.
   *
   * @param isNew false if this server has decided the message, so that the window has the id
   */
  void noteId(byte[] id, int offset, int length, long sequence, long date, boolean isNew) {
    if (length == 0 || window == 0) {
      return;
    }
    long time = timeline.storedAt(sequence, date);
    if (isNew) {
      ids.forgetBefore(time - window); // a long replay must not gather more than the window
      ids.add(id, offset, length, sequence, time);
    }
    if (time + 2 * window < alarmed) {
      wanted = Math.min(wanted, time + 2 * window);
    }
  }

  /**
   * Takes a message that may say how long it lives. A mirror or source has such messages also while
   * it does not allow that; they are noted for the update that does.
   */
  void noteLife(Record stored, PublishHeaders of) {
    long ttl =
        isOfMqtt && (of.ttl() == 0 || !config.allowMsgTtl()) ? MqttHeaders.ttl(of) : of.ttl();
    if (ttl > 0) {
      long span = Timestamp.span(TimeUnit.SECONDS.toNanos(ttl));
      if (timeline.awaitsClock(stored.sequence())) {
        undated = undated == null ? new Expiries() : undated;
        undated.add(stored.sequence(), stored.time() + span);
      }
      long end = timeline.storedAt(stored.sequence(), stored.time()) + span;
      expiries.add(stored.sequence(), end);
      wanted = hasTtl() ? Math.min(wanted, end) : wanted;
      expiries.tidy(messages);
    } else if (ttl == PublishHeaders.NEVER) {
      lasting.add(stored.sequence());
      if (lasting.size() > 1_000 + 2 * messages.count()) {
        lasting.removeIf(sequence -> !messages.queries().mayContain(sequence));
      }
    }
  }

  private void take(StreamConfig changed) {
    config = changed;
    isOfMqtt = changed.name().equals(MqttQueues.STREAM);
    maxAge = Timestamp.span(changed.maxAge());
    window = Timestamp.span(changed.duplicateWindow());
  }

  void configure(StreamConfig changed) {
    take(changed);
    timeline.rewindAging();
    wanted = 0;
  }

  /** The record of expired messages is in effect. */
  void applied() {
    ending = new long[0];
    wanted = 0;
  }

  /** The record of expired messages was not stored. */
  void rejected() {
    timeline.rewindAging();
    if (hasTtl()) {
      for (long sequence : ending) {
        expiries.add(sequence, 0);
      }
    }
    ending = new long[0];
    want(looked + TimeUnit.SECONDS.toNanos(1)); // the disk may still be full at once
  }
}
