package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.ingest.ScheduleCheck;
import io.natrium.jetstream.ingest.ScheduleEnds;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.schedule.Schedule;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.jetstream.time.WallClock;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.SenderHeaders;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The messages of a stream that have a schedule: when it is due, a copy is stored on the subject
 * that they name. The copy says what becomes of the schedule, so both happen or none. A mirror or
 * source follows the schedules that it copies, and fires them once an update allows that. Owner:
 * the shard.
 */
final class Schedules {

  private static final byte[] SCHEDULER = "Nats-Scheduler: ".getBytes(US_ASCII);
  private static final byte[] NEXT = "Nats-Schedule-Next: ".getBytes(US_ASCII);
  private static final byte[] TTL = "Nats-TTL: ".getBytes(US_ASCII);
  private static final byte[] ROLLUP = "Nats-Rollup: ".getBytes(US_ASCII);
  private static final byte[] PURGE = ScheduleCheck.PURGE.getBytes(US_ASCII);
  private static final long SECOND = 1_000_000_000;
  private static final long RETRY_DELAY = SECOND / 10;
  private static final long UNREVIEWED = Long.MIN_VALUE;
  private static final int READS_AT_ONCE = 4096;

  /** In a checkpoint, the entry of {@link #unfollowed}. No message has this sequence. */
  private static final long UNFOLLOWED = 0;

  private enum Standing {
    ACTIVE,
    ENDED,
    /** Later messages on its subject are still to be read. */
    UNKNOWN
  }

  private final StreamMessages messages;
  private final Ingest ingest;
  private final Expiry expiry;
  private final ShardTime clock;
  private final Waiter waiter;
  private final Record found = new Record();
  private final Entry entry = new Entry();
  private final PublishHeaders headers = new PublishHeaders();
  private final HeaderLines lines = new HeaderLines();
  private final Expiries queue = new Expiries();

  /** The dates at which messages are due, by their sequence. */
  private Map<Long, Long> due = new HashMap<>();

  /** When those that have fired are due next; never for those that a later message has ended. */
  private Map<Long, Long> repeated = new HashMap<>();

  /** For schedules that others send copies to: up to which sequence there are only such copies. */
  private Map<Long, Long> checked = new HashMap<>();

  /** Those whose copy is in flight. After a step of the clock, the queue may have them twice. */
  private final Set<Long> firing = new HashSet<>();

  /** The schedules that repeat. */
  private Map<Long, Schedule> repeating = new HashMap<>();

  /** The dates that a retry or a step of the clock has replaced in {@link #due}. */
  private Map<Long, Long> planned = new HashMap<>();

  /** The offset of the clock with which the dates were last compared. */
  private long reviewed = UNREVIEWED;

  /**
   * Up to this sequence, a release before 0.7.0 has copied messages from another stream without
   * noting which schedules they end; 0 if none has.
   */
  private long unfollowed;

  /** The configuration under which they were copied, as far as that is known. */
  private StreamConfig copiedUnder;

  /** Null unless those are being read. */
  private BacklogScan scan;

  private StreamConfig config;

  Schedules(
      StreamConfig config,
      StreamMessages messages,
      ScheduleEnds ends,
      Ingest ingest,
      Expiry expiry) {
    this.config = config;
    this.messages = messages;
    this.ingest = ingest;
    this.expiry = expiry;
    clock = messages.timeline().clock();
    waiter = Waiter.retrying(expiry::wake);
    ends.schedules(subject -> isRunning(messages.scheduleOn(subject)));
  }

  /** Takes a message that is in the stream. */
  void add(Record stored, PublishHeaders of) {
    Optional<Schedule> schedule = ScheduleCheck.schedule(of);
    if (schedule.isPresent()) {
      long sequence = stored.sequence();
      if (schedule.get().repeats()) {
        repeating.put(sequence, schedule.get());
        reviewIfAhead(stored.time());
      }
      Long known = repeated.get(sequence);
      set(sequence, known == null ? schedule.get().next(stored.time(), stored.time()) : known);
    }
  }

  private void reviewIfAhead(long date) {
    if (date > clock.date() + WallClock.MAX_SKEW) {
      reviewed = UNREVIEWED;
      expiry.want(0);
    }
  }

  /** A clock that was ahead must not suspend a schedule that repeats, nor one that is retried. */
  private void review(long date) {
    reviewed = clock.offset();
    Map<Long, Long> former = planned;
    planned = new HashMap<>();
    former.forEach(
        (sequence, original) -> {
          if (isRunning(sequence)) {
            set(sequence, original);
          }
        });
    if (date < WallClock.EARLIEST) {
      return;
    }
    new HashMap<>(repeating)
        .forEach(
            (sequence, schedule) -> {
              long next = schedule.next(date, date);
              if (isRunning(sequence) && due.get(sequence) - WallClock.MAX_SKEW > next) {
                move(sequence, next);
              }
            });
  }

  private void move(long sequence, long date) {
    planned.putIfAbsent(sequence, due.get(sequence));
    set(sequence, date);
  }

  private void set(long sequence, long date) {
    due.put(sequence, date);
    if (config.allowMsgSchedules()) {
      queue.add(sequence, date);
      expiry.want(clock.timeOf(date));
      queue.tidy(messages);
    }
    if (due.size() > 1_000 + 2 * messages.count()) {
      due.keySet().removeIf(each -> !messages.queries().mayContain(each));
      repeated.keySet().retainAll(due.keySet());
      checked.keySet().retainAll(due.keySet());
      repeating.keySet().retainAll(due.keySet());
      planned.keySet().retainAll(due.keySet());
      firing.retainAll(due.keySet());
    }
  }

  /** Takes what a message that has just been stored says of the schedule that it comes from. */
  void follow(PublishHeaders of) {
    int subject = CopiedScheduler.find(of, config, messages.subjects());
    if (subject == SubjectIndex.NONE) {
      return;
    }
    String next = of.text(PublishHeader.SCHEDULE_NEXT);
    if (next.equals(ScheduleCheck.PURGE) && config.allowMsgSchedules()) {
      firing.remove(messages.scheduleOn(subject));
      messages.keep(subject, 0);
    } else if (messages.deferred().covers(messages.subjects().first(subject), subject)) {
      messages.deferred().finish();
      follow(of);
    } else {
      follow(messages.scheduleOn(subject), next, Long.MIN_VALUE);
    }
  }

  /** Ends a schedule, or moves it to its next date if that is not before the earliest one. */
  private void follow(long sequence, String next, long earliest) {
    if (next.equals(ScheduleCheck.PURGE)) {
      end(sequence);
    } else if (isRunning(sequence)) {
      // The header of a copied or restored message has passed no check.
      long date = time(next).orElse(Long.MIN_VALUE);
      if (date > earliest) {
        repeated.put(sequence, date);
        firing.remove(sequence);
        planned.remove(sequence);
        reviewIfAhead(messages.lastTime());
        set(sequence, date);
      }
    }
  }

  /**
   * Reads on in what an earlier release has copied; gives the time at which to go on. Each replica
   * does so at once, since the transforms of a mirror are gone with its promotion.
   */
  long catchUp(long now) {
    if (unfollowed == 0) {
      return Stream.NEVER;
    }
    if (scan == null) {
      long first = due.keySet().stream().min(Long::compare).orElse(unfollowed + 1);
      scan = new BacklogScan(messages.queries(), first, unfollowed, expiry::wake, this::followLate);
    }
    scan.run(found, now);
    headers.release();
    if (scan.isDone()) {
      scan = null;
      unfollowed = 0;
    }
    return scan == null ? Stream.NEVER : scan.due();
  }

  private void followLate(Record copy) {
    boolean isOfSchedule = headers.read(copy.message()).has(PublishHeader.SCHEDULE_NEXT);
    int subject =
        isOfSchedule
            ? CopiedScheduler.find(headers, copiedUnder, messages.subjects())
            : SubjectIndex.NONE;
    long sequence = subject == SubjectIndex.NONE ? 0 : messages.scheduleOn(subject);
    if (isRunning(sequence) && sequence < copy.sequence()) {
      follow(sequence, headers.text(PublishHeader.SCHEDULE_NEXT), due.get(sequence));
    }
  }

  private boolean isRunning(long sequence) {
    Long time = due.get(sequence);
    return time != null && time != Stream.NEVER;
  }

  /** Ends a schedule whose subject gets another message, even if that is removed again. */
  void end(long sequence) {
    if (!due.isEmpty() && isRunning(sequence)) {
      due.put(sequence, Stream.NEVER);
      repeated.put(sequence, Stream.NEVER);
    }
  }

  private static OptionalLong time(String text) {
    try {
      return OptionalLong.of(Timestamp.nanos(Instant.parse(text)));
    } catch (DateTimeException invalid) {
      return OptionalLong.empty();
    }
  }

  /** Adds records of what is due; gives the time at which to look again. */
  long fire(long now) {
    if (!config.allowMsgSchedules() || unfollowed > 0) {
      return Stream.NEVER;
    }
    long date = clock.date();
    if (reviewed != clock.offset()) {
      review(date);
    }
    WorkMeter meter = messages.queries().readers().meter();
    long maxSteps = meter.steps() + WorkMeter.ROUND;
    while (queue.due() <= date && !waiter.isWaiting() && meter.steps() < maxSteps) {
      meter.spend(WorkMeter.REMOVAL);
      long time = queue.due();
      long sequence = queue.poll();
      Long wanted = due.get(sequence);
      if (wanted == null || wanted != time || firing.contains(sequence)) {
        continue;
      }
      Standing standing =
          switch (messages.queries().find(sequence, entry, waiter)) {
            case FOUND -> standing(sequence);
            case ABSENT -> Standing.ENDED;
            case PENDING -> Standing.UNKNOWN;
          };
      if (standing == Standing.UNKNOWN) {
        retry(sequence, time, date + RETRY_DELAY);
        continue;
      }
      ReadResult read = standing == Standing.ACTIVE ? read(sequence) : ReadResult.DELETED;
      if (read == ReadResult.DELETED || read == ReadResult.CORRUPT) {
        due.remove(sequence);
        repeated.remove(sequence);
        checked.remove(sequence);
        repeating.remove(sequence);
        planned.remove(sequence);
      } else if (read != ReadResult.FOUND || messages.subjects().flights(entry.subject) > 0) {
        // A message in flight replaces the schedule, and must not be removed with it.
        retry(sequence, time, clock.date() + SECOND);
      } else {
        fire(sequence, time, now);
      }
    }
    headers.release();
    return waiter.isWaiting() ? Stream.NEVER : Math.max(now + 1, clock.timeOf(queue.due()));
  }

  private ReadResult read(long sequence) {
    return messages.queries().read(sequence, found, waiter);
  }

  /** Tries a schedule again: when the load that it waits for has ended, or else later. */
  private void retry(long sequence, long time, long later) {
    if (waiter.isWaiting()) {
      queue.putBack(sequence, time);
    } else {
      move(sequence, later);
    }
  }

  /**
   * Looks for a later message that has ended the schedule in {@link #entry}. {@link #end} misses
   * those of a restore or a snapshot, and those behind a copy that ended nothing.
   */
  private Standing standing(long sequence) {
    long last = messages.subjects().last(entry.subject);
    long at = checked.getOrDefault(sequence, sequence);
    if (last <= at) {
      return Standing.ACTIVE;
    }
    String subject = new String(messages.subjects().subject(entry.subject), UTF_8);
    StoredMessages.Filter filter = messages.queries().filter(List.of(subject));
    Cursor cursor = new Cursor();
    for (int left = READS_AT_ONCE; left > 0 && at < last; left--) {
      Lookup next =
          messages.queries().seek(cursor.at(at + 1), filter, ReadQueue.SLICE_STEPS, waiter);
      if (next == Lookup.ABSENT) {
        return Standing.ENDED;
      }
      at = cursor.sequence - 1;
      ReadResult read = next == Lookup.FOUND ? read(cursor.sequence) : ReadResult.PENDING;
      if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
        break;
      }
      if (read == ReadResult.FOUND && ScheduleEnds.isEnd(headers.read(found.message()))) {
        return Standing.ENDED;
      }
      at++;
    }
    checked.put(sequence, at);
    return at < last ? Standing.UNKNOWN : Standing.ACTIVE;
  }

  private void fire(long sequence, long time, long now) {
    Message scheduled = found.message();
    Optional<Schedule> schedule = ScheduleCheck.schedule(headers.read(scheduled));
    if (schedule.isEmpty()) {
      return;
    }
    long next = schedule.get().repeats() ? schedule.get().next(time, clock.date()) : 0;
    Message copy = copy(scheduled, sequence, next);
    if (copy == null) {
      retry(sequence, time, clock.date() + SECOND);
      return;
    }
    messages.queries().readers().meter().spend(WorkMeter.sending(1, copy.payloadLength()));
    Answer answer = new Answer();
    Outcome outcome = ingest.publishOwn(copy, Ingest.Own.SCHEDULED, now, answer);
    if (outcome == Outcome.STORE) {
      firing.add(sequence);
      return;
    }
    if (outcome == Outcome.WAIT && ingest.hasSchema()) { // its turn must not pass meanwhile
      retry(sequence, time, clock.date() + SECOND / 10);
      return;
    }
    if (next > 0 && answer.error() != null) {
      ingest.drops().dropped(1, answer.error().reason()); // a single one is tried again
    }
    move(sequence, Math.max(next, clock.date() + SECOND));
  }

  /**
   * What is stored for a schedule: the message itself, or the last one of the subject it names.
   *
   * @return null if that cannot be read at the moment
   */
  private Message copy(Message scheduled, long sequence, long next) {
    String target = headers.text(PublishHeader.SCHEDULE_TARGET);
    String source = headers.text(PublishHeader.SCHEDULE_SOURCE);
    byte[] ttl = headers.text(PublishHeader.SCHEDULE_TTL).getBytes(UTF_8);
    byte[] rollup = headers.text(PublishHeader.SCHEDULE_ROLLUP).getBytes(UTF_8);
    byte[] scheduler = scheduled.subject().getBytes(UTF_8);
    long last = source.isEmpty() ? 0 : messages.queries().last(source);
    ReadResult read = last > 0 ? read(last) : ReadResult.FOUND;
    if (read == ReadResult.CORRUPT) {
      read = read(sequence); // as if the source had no message
    }
    if (read != ReadResult.FOUND) {
      return null;
    }
    // Whoever published on the source has not chosen the target.
    Message content = last > 0 ? SenderHeaders.without(found.message()) : found.message();
    lines.begin(content, false).add(SCHEDULER, scheduler, 0, scheduler.length);
    if (next > 0) {
      lines.addTime(NEXT, next);
    } else {
      lines.add(NEXT, PURGE, 0, PURGE.length);
    }
    if (ttl.length > 0) {
      lines.add(TTL, ttl, 0, ttl.length);
    }
    if (rollup.length > 0) {
      lines.add(ROLLUP, rollup, 0, rollup.length);
    }
    lines.end();
    byte[] block = Arrays.copyOf(lines.bytes(), lines.length());
    lines.release();
    return Message.of(target, null, block, content.payload());
  }

  void configure(StreamConfig changed) {
    boolean isSwitched = changed.allowMsgSchedules() != config.allowMsgSchedules();
    config = changed;
    if (!planned.isEmpty()) {
      reviewed = UNREVIEWED; // what was refused is tried again now, as it is after a restart
    }
    if (isSwitched) {
      rejected();
    }
  }

  /** Nothing that is in flight was stored, so what was due is due again. */
  void rejected() {
    firing.clear();
    queue.clear();
    if (config.allowMsgSchedules()) {
      due.forEach(queue::add);
    }
  }

  /** Empties the queue on a follower, where nothing fires. A new leader fills it again. */
  void tidy() {
    queue.clear();
  }

  /** Frees what it knows of messages, because the stream has none. */
  void clear() {
    firing.clear();
    queue.clear();
    due = new HashMap<>();
    repeated = new HashMap<>();
    checked = new HashMap<>();
    repeating = new HashMap<>();
    planned = new HashMap<>();
    unfollowed = 0;
    scan = null;
  }

  /** Bytes of heap for the schedules, with the set that keeps them from consumers. */
  long memory() {
    return queue.memory()
        + 160L * due.size()
        + 96L * (repeated.size() + checked.size() + planned.size())
        + 192L * repeating.size();
  }

  /** Writes what {@link #read} needs. */
  byte[] state() {
    Packed packed = new Packed();
    if (!due.isEmpty()) {
      packed.put(UNFOLLOWED);
      packed.put(unfollowed);
    }
    repeated.forEach(
        (sequence, time) -> {
          packed.put(sequence);
          packed.put(time);
        });
    return Arrays.copyOf(packed.bytes(), packed.position());
  }

  /**
   * Takes what was true at a checkpoint. The messages follow.
   *
   * @param hasCopied whether the stream may have messages from a mirror or source
   */
  void read(StreamState state, boolean hasCopied) {
    reviewed = UNREVIEWED;
    planned.clear();
    unfollowed = hasCopied && state.messages() > 0 ? state.last() : 0;
    scan = null;
    Packed packed = new Packed(state.schedules(), 0, state.schedules().length);
    while (packed.hasMore()) {
      long sequence = packed.get();
      long time = packed.get();
      if (sequence == UNFOLLOWED) {
        unfollowed = time;
        continue;
      }
      repeated.put(sequence, time);
      due.replace(sequence, time);
    }
    if (unfollowed > 0) {
      copiedUnder = config.toBuilder().allowMsgSchedules(false).build();
      expiry.want(0);
    }
  }
}
