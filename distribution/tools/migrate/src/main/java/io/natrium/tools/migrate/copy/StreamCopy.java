package io.natrium.tools.migrate.copy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The copy of one stream. Each step can be repeated. Owner: one thread at a time. */
public final class StreamCopy {
  /** A new leader may not have applied all that it has, so it is asked for about five seconds. */
  private static final int ATTEMPTS_WHILE_BEHIND = 20;

  /** Up to both, an append takes two pages of gets. */
  private static final int LIGHT_MESSAGES = 64;

  private static final int LIGHT_BYTES = 64 << 10;

  /** More than this is a backlog, and not the traffic of one pass. */
  private static final int BUSY_BYTES = 8 << 20;

  private final Migration migration;
  private final JetStream target;
  private final String name;
  private final Room room;
  private StreamInfo origin;
  private JsonObject defined = Json.EMPTY;
  private long last;

  /** No message up to the last sequence is later than this at the origin; null if unknown. */
  private @Nullable Instant lastTime;

  /** The origin's {@link StreamInfo#contents} when the copy was last known to equal it. */
  private List<Object> settled = List.of();

  /** Likewise at the last {@link #requireNoRollback}. */
  private List<Object> checked;

  /** The copy as the target has described it; null if this run may have changed it since. */
  private @Nullable StreamInfo described;

  /** What becomes settled with the removals. */
  private List<Object> searched = List.of();

  private RemovalLag removalLag = new RemovalLag(System.nanoTime());
  private PeakRate rate = new PeakRate();

  /** Null unless they were found, and wait for their replacements. */
  private @Nullable Removals removals;

  /** The origin's last erasure before those removals were found. */
  private JsonObject erasure = Json.EMPTY;

  private JsonObject refusedErasure = Json.EMPTY;

  /** Begins with a stream that has a record. */
  public StreamCopy(Migration migration, StreamInfo origin, Room room) {
    this.migration = migration;
    this.room = room;
    this.origin = origin;
    target = migration.target();
    name = origin.name();
    checked = origin.contents();
    room.add(migration, origin);
  }

  public Migration migration() {
    return migration;
  }

  public String name() {
    return name;
  }

  /** The origin's stream at the last {@link #refresh}. */
  public StreamInfo origin() {
    return origin;
  }

  public StreamRecord record() {
    return migration.ledger().get(name);
  }

  /** The origin's configuration, without a fence. */
  public JsonObject config() {
    return Configs.unfenced(origin.config(), record());
  }

  /** The copy's last sequence, as last seen. */
  public long last() {
    return last;
  }

  /** Asks the origin for its stream, which must be the one that was copied. */
  public StreamInfo refresh() {
    origin = awaitOrigin(migration, name, record().created(), last);
    return origin;
  }

  /** Takes a description from a list in place of {@link #refresh}. */
  public void see(StreamInfo listed) {
    origin = listed;
    if (listed.last() < last || !listed.created().equals(record().created())) {
      refresh();
    }
  }

  /**
   * A cheap form of {@link #requireSameHistory}. An origin that has gone back and grown again has a
   * message within the copy's range that is later than all that were copied.
   */
  public void requireNoRollback() {
    if (!origin.contents().equals(checked) && origin.first() <= last) {
      requireNoLaterMessage();
    }
    checked = origin.contents();
  }

  private void requireNoLaterMessage() {
    Instant known = lastTime;
    if (known != null) {
      long later =
          migration.origin().firstAfter(name, known).map(StoredMessage::sequence).orElse(last + 1);
      if (later > last) {
        return;
      }
      // It may as well be from a server whose clock is ahead.
      requireNoFork(
          Comparison.of(migration, origin, name, later - 1, later, OriginReader.Need.LEADER));
    }
    requireSameHistory();
  }

  /** Whether nothing has come or gone at the origin since the copy was equal to it. */
  public boolean isSettled() {
    return origin.contents().equals(settled);
  }

  /** Whether an append has anything to do, by the last description of the origin. */
  boolean isBehind() {
    return last < origin.last() || !Configs.standby(origin, record()).equals(defined);
  }

  /** Whether a step moves only a few kB. */
  public boolean isLight() {
    long lag = Math.max(1, origin.last() - last);
    return lag <= LIGHT_MESSAGES && lag * origin.averageSize() <= LIGHT_BYTES;
  }

  static StreamInfo awaitOrigin(Migration migration, String name, String created, long last) {
    for (int attempt = 1; ; attempt++) {
      StreamInfo found = migration.origin().stream(name);
      DivergedException.requireSame(found, created, attempt < ATTEMPTS_WHILE_BEHIND ? 0 : last);
      if (found.last() >= last) {
        return found;
      }
      Retry.sleep(Duration.ofMillis(250));
    }
  }

  /**
   * An origin that has gone back may have grown past the copy since. Its last message within the
   * copy's range is then a new one.
   */
  void requireSameHistory() {
    copy();
    long witness = migration.origin().lastUpTo(refresh(), last);
    if (witness > 0) {
      requireNoFork(
          Comparison.of(migration, origin, name, witness - 1, witness, OriginReader.Need.LEADER));
    }
    if (origin.last() == last) {
      lastTime = origin.lastTime();
    }
  }

  private void requireNoFork(Comparison result) {
    if (result.isForked()) {
      refresh(); // it may have been created again during the comparison
      throw new DivergedException(
          name,
          Divergence.Kind.OLDER,
          "the origin has used sequences again, and " + result.summary());
    }
  }

  private StreamInfo copy() {
    StreamInfo copy = target.stream(name);
    if (!copy.copyOf().equals(record().created())) {
      throw new MigrationException("stream " + name + " at the target is no longer on standby");
    }
    if (copy.last() < last && room.isForStandby()) { // it has lost its consumers too
      throw new MigrationException("the target has lost messages of " + name);
    }
    last = copy.last();
    described = copy;
    return copy;
  }

  /** Spares a standby the request, since nothing but this run changes its copies. */
  private StreamInfo knownCopy() {
    StreamInfo known = described;
    return known != null && room.isForStandby() ? known : copy();
  }

  /** Creates the copy, or gives it the origin's configuration. */
  public void define() {
    define(Configs.standby(origin, record()));
  }

  private void define(JsonObject config) {
    if (!config.equals(defined)) {
      boolean isNew = target.findStream(name).isEmpty();
      if (isNew) {
        migration.ledger().note(record().incomplete());
      }
      // An update that raises first_seq skips nothing, but a new stream would begin there.
      if (isNew && origin.first() < config.number("first_seq")) {
        target.request("STREAM.CREATE." + name, Json.with(config, "first_seq", null).members());
        isNew = false;
      }
      target.request((isNew ? "STREAM.CREATE." : "STREAM.UPDATE.") + name, config.members());
      defined = config;
      if (record().isIncomplete(copy().last())) {
        migration.ledger().note(record().incomplete()); // appends would hide that
      }
    }
  }

  /** Likewise, but gives its subjects up for now if another copy still has one of the new ones. */
  public void defineOrYield() {
    try {
      define();
    } catch (RejectedException e) {
      e.expect(RejectedException.SUBJECT_OVERLAP);
      JsonObject config = Configs.standby(origin, record());
      migration.ledger().update(record().parked(config));
      define(Configs.fenced(config, migration.ledger().run(), config.objects("sources")));
    }
  }

  /**
   * Copies the configuration and the messages that the origin has now.
   *
   * @return false if the origin has removed a new message before it was read
   */
  public boolean append() {
    refresh();
    return appendSeen();
  }

  /** Likewise, by the last description of the origin. */
  boolean appendSeen() {
    return append(OriginReader.Need.COPIES);
  }

  private boolean append(OriginReader.Need need) {
    define(); // before the messages, because the copy may apply the limit per subject
    Retry retry = target.retry();
    boolean isWhole = true;
    MigrationException failure = null;
    while (last < origin.last()) {
      long before = last;
      StreamInfo copy = failure == null ? knownCopy() : copy();
      if (last > before) {
        retry.onProgress();
        isWhole = false; // nobody has counted those
      } else if (failure != null) {
        recover(failure, retry);
      }
      try {
        isWhole &= last < origin.last() && transfer(copy, need);
      } catch (MigrationException e) {
        if (!e.lacksRoom() && !(e instanceof UnavailableException)) {
          throw e;
        }
        failure = e;
      }
    }
    return isWhole;
  }

  private void recover(MigrationException failure, Retry retry) {
    if (failure.lacksRoom()) {
      room.await(failure, retry);
    } else {
      retry.after(failure);
    }
  }

  private boolean transfer(StreamInfo copy, OriginReader.Need need) {
    described = null;
    try (OriginReader reader = migration.read(origin, copy.last(), origin.last(), need);
        BatchWriter writer = new BatchWriter(target, copy)) {
      long count = writer.transfer(reader, rate);
      rate.observe(origin.last(), MILLISECONDS.toNanos(origin.lastTime().toEpochMilli()));
      last = reader.last();
      lastTime = count > 0 ? Instant.EPOCH.plusNanos(writer.lastTime()) : lastTime;
      return reader.hasMetEnd() || count == last - copy.last();
    }
  }

  /**
   * Appends until the copy has all that the origin had at one moment since its last description.
   *
   * @return false if the origin stays ahead
   */
  boolean appendToEnd() {
    if (removalLag.needsCount()) {
      return appendAndCount();
    }
    // A busy bucket nearly always needs the second read, and each read creates a consumer.
    if (room.isForStandby() && origin.replacesMessages() && !isLight() && lagBytes() < BUSY_BYTES) {
      return append(OriginReader.Need.END);
    }
    return appendSeen() || appendRest();
  }

  /**
   * Likewise, and compares the counts on the way. A copy that applies the limit per subject has a
   * surplus only after a purge or a deletion.
   */
  private boolean appendAndCount() {
    StreamInfo counted = origin;
    boolean isWhole = appendSeen();
    long messages = copy().messages();
    boolean isEqual = messages == counted.messages();
    boolean isComparable = last == counted.last();
    boolean hasMetEnd = isWhole || appendRest();
    if (isComparable && hasMetEnd) {
      // What replaced a message that the copy lacked has made it grow.
      removalLag.onCount(isEqual, knownCopy().messages() == messages, counted.last());
    } else {
      removalLag.onCount(false, false, 0);
    }
    return hasMetEnd;
  }

  private boolean appendRest() {
    refresh();
    return append(OriginReader.Need.END);
  }

  /**
   * Notes what the origin had removed by its last description.
   *
   * @param mayWait whether a costly search may be left to a later call
   */
  void findRemovals(boolean mayWait) {
    StreamInfo copy = knownCopy();
    if (origin.last() < last) { // another run has appended
      refresh();
    }
    removals = null;
    boolean isLevel = last == origin.last();
    long cost = Removals.searchCost(copy, origin);
    // A queue always has a surplus, and a copy without a time cannot grow old.
    if (removalLag.wantsSearch(cost, isLevel || origin.isQueue(), System.nanoTime())
        || !mayWait
        || lacks(copy, origin.erasure())
        || migration.ledger().completeAt(record()).isEmpty()) {
      erasure = lacks(copy, origin.erasure()) ? origin.erasure() : Json.EMPTY;
      removals = Removals.find(migration, copy, origin);
      removalLag.onSearch(cost, origin.last(), System.nanoTime());
      searched = isLevel ? origin.contents() : List.of();
    } else if (Removals.removeExpired(migration, copy, origin) > 0) {
      described = null;
    }
  }

  private boolean lacks(StreamInfo copy, JsonObject wanted) {
    return wanted.has("id") && !wanted.equals(copy.erasure()) && !wanted.equals(refusedErasure);
  }

  /** A target that cannot erase is still worth keeping current. */
  private void erase() {
    described = null;
    try {
      target.requireErasure();
      target.request(
          "STANDBY.ERASE." + name,
          Map.of(
              "origin",
              record().created(),
              "number",
              erasure.number("number"),
              "id",
              erasure.text("id")));
    } catch (RejectedException e) {
      e.expect(RejectedException.PURGE_FAILED);
      refusedErasure = erasure;
      migration
          .report()
          .warn(
              name,
              "erased messages stay in the files of the copy until this command is started again: "
                  + e.reason());
    }
  }

  /** Removes what was noted, and erases it if the origin has. It needs only the target. */
  void applyRemovals() {
    if (removals != null) {
      described = removals.isEmpty() ? described : null;
      removalLag.onRemoved(removals.apply());
      if (erasure.has("id")) {
        erase();
      }
      settled = searched;
    }
    removals = null;
  }

  /** Fails if the copy has too few messages. */
  void requireAll() {
    StreamInfo copy = knownCopy();
    if (origin.last() < last) {
      refresh();
    }
    // Messages may have gone since the last description, or the origin may have miscounted.
    if (lacksMessages(copy, origin) && lacksMessages(copy, refresh())) {
      verify(OriginReader.Need.LEADER);
    }
  }

  private static boolean lacksMessages(StreamInfo copy, StreamInfo origin) {
    return copy.messages() + origin.last() - copy.last() < origin.messages();
  }

  /**
   * Records the end of a complete pass; see {@link StreamRecord#completeAt}. While a removal may be
   * outstanding, the copy keeps an earlier time.
   */
  public void completeAt(Instant time, boolean hasConsumers, String follower) {
    StreamRecord known = record();
    Instant reached =
        Stream.of(removalLag.endPass(time), migration.ledger().completeAt(known))
            .flatMap(Optional::stream)
            .findFirst()
            .orElse(time);
    String mover = reached.equals(time) ? follower : "";
    boolean isCovered =
        !mover.isEmpty()
            && known.follower().equals(mover)
            && known.hasConsumers() == hasConsumers
            && known.completeUpTo() == last;
    if (!isCovered) {
      migration
          .ledger()
          .note(
              known
                  .completeAt(reached, last, hasConsumers, mover)
                  .observed(
                      Math.max(known.peakRate(), rate.perSecond()),
                      Math.max(known.rolledUpTo(), removalLag.sequence())));
    }
  }

  /** Makes the copy equal to an origin whose workers are paused. */
  public void prune() {
    refresh();
    findRemovals(false);
    append();
    applyRemovals();
    refresh();
    requireAll();
  }

  /** Compares all messages, and says how many. */
  String verify(OriginReader.Need need) {
    Comparison result = Comparison.of(migration, refresh(), copy(), need);
    requireNoFork(result);
    if (!result.isEqual()) {
      throw new DivergedException(name, Divergence.Kind.DIFFERENT, result.summary());
    }
    return result.summary();
  }

  /** Sets the copy aside, and begins an empty one. */
  void restart() {
    origin = migration.origin().stream(name);
    synchronized (room) { // which also changes copies and their records
      new Aside(migration, name).rename();
      migration.ledger().update(record().created(origin.created()));
    }
    removals = null;
    defined = Json.EMPTY;
    last = 0;
    removalLag = new RemovalLag(System.nanoTime());
    rate = new PeakRate();
    lastTime = null;
    settled = List.of();
    defineOrYield();
  }

  /** About how many bytes are left to copy. */
  long lagBytes() {
    return Math.min(origin.bytes(), Math.max(0, origin.last() - last) * origin.averageSize());
  }
}
