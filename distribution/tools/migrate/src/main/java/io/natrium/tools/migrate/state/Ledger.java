package io.natrium.tools.migrate.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The records of all streams, in a stream at the target. Each write is a compare-and-set, so a run
 * takes a migration over by writing its records, and needs no lock that a crash would leave behind.
 * Thread: any, one at a time for each stream.
 */
public final class Ledger {
  public static final String STREAM = "NATRIUM_MIGRATION";

  private static final String PREFIX = "_NATRIUM.MIGRATION.";
  public static final String SUBJECTS = PREFIX + '*';
  private static final int MAX_REPLICAS = 3;
  private static final int ATTEMPTS_AT_ONCE = 8;
  private static final String WRITER = "writer";
  private static final long RESERVED_BYTES = 16 << 20;

  private final JetStream target;
  private final String run;
  private final Map<String, StreamRecord> records = new ConcurrentSkipListMap<>();
  private final Map<String, Long> revisions = new ConcurrentHashMap<>();

  /** The run that has last written each record. */
  private final Map<String, String> writers = new ConcurrentHashMap<>();

  /** Behind a leaf node connection, another domain may have a stream of the same name. */
  private volatile String domain = "";

  /** The last sequence of the stream if no other run has written since this one read it. */
  private final AtomicLong expectedLast = new AtomicLong();

  private volatile @Nullable Heartbeat heartbeat;

  private Ledger(JetStream target, String run) {
    this.target = target;
    this.run = run;
    if (exists()) {
      // By subject, since a running 'follow' moves the records on faster than they can be scanned.
      Workers.mapLight(keys(), key -> latest(key).map(this::take));
    }
  }

  private Set<String> keys() {
    Set<String> keys = new TreeSet<>();
    while (true) {
      int known = keys.size();
      StreamInfo page = target.stream(STREAM, Map.of("subjects_filter", SUBJECTS, "offset", known));
      if (known == 0) {
        expectedLast.set(page.last());
      }
      for (String subject : page.json().object("state").object("subjects").members().keySet()) {
        keys.add(subject.substring(PREFIX.length()));
      }
      if (keys.size() == known || keys.size() >= page.json().number("total")) {
        return keys;
      }
    }
  }

  private Optional<StoredMessage> latest(String key) {
    return target.get(STREAM, Map.of("last_by_subj", PREFIX + key));
  }

  /** Remembers a stored record or heartbeat, and returns its key. */
  private String take(StoredMessage message) {
    String key = new String(message.subject(), UTF_8).substring(PREFIX.length());
    revisions.put(key, message.sequence());
    if (key.equals(Heartbeat.KEY)) {
      heartbeat = new Heartbeat(body(message));
    } else {
      writers.put(key, body(message).text(WRITER));
      records.put(key, recordIn(message));
    }
    return key;
  }

  /** The ID of a run that begins. */
  public static String newRun() {
    return UUID.randomUUID().toString().substring(0, 8);
  }

  /** Reads the records of each account for a run. */
  public static List<Ledger> read(List<JetStream> targets, String run) {
    List<Ledger> ledgers = targets.stream().map(each -> new Ledger(each, run)).toList();
    // One record decides a switch for all of its streams.
    Set<String> decided =
        ledgers.stream()
            .flatMap(each -> each.all().stream())
            .filter(each -> each.phase().isDecided())
            .map(StreamRecord::run)
            .collect(Collectors.toSet());
    for (Ledger ledger : ledgers) {
      ledger.records.replaceAll(
          (name, each) ->
              each.phase() == Phase.FENCED && decided.contains(each.run())
                  ? each.phase(Phase.OPENING)
                  : each);
    }
    return ledgers;
  }

  /** The record of a stream that was opened at a side, which has the stream of the records. */
  public static Optional<StreamRecord> opened(JetStream side, String stream) {
    return side.get(STREAM, Map.of("last_by_subj", PREFIX + stream))
        .map(Ledger::recordIn)
        .filter(record -> record.phase().isDecided());
  }

  /** Whether the target has the stream of the records. */
  public boolean exists() {
    Optional<StreamInfo> stream = target.findStream(STREAM);
    if (stream.isPresent() && !stream.get().config().texts("subjects").equals(List.of(SUBJECTS))) {
      throw new MigrationException(
          "the target has a stream " + STREAM + " that is not the command's");
    }
    stream.ifPresent(found -> domain = found.domain());
    return stream.isPresent();
  }

  private static JsonObject body(StoredMessage message) {
    return new Reply("", "", message.content(), message.headerLength()).json();
  }

  private static StreamRecord recordIn(StoredMessage message) {
    return new StreamRecord(Json.with(body(message), WRITER, null));
  }

  /** The ID of this run of the command. */
  public String run() {
    return run;
  }

  /** All records, by name. */
  public List<StreamRecord> all() {
    return List.copyOf(records.values());
  }

  public Optional<StreamRecord> find(String stream) {
    return Optional.ofNullable(records.get(stream));
  }

  public StreamRecord get(String stream) {
    return find(stream).orElseThrow();
  }

  /** The stream of the records, for copies with up to so many replicas. */
  public static JsonObject config(long replicas, boolean needsMaxBytes) {
    return new JsonObject(
        Map.of(
            "name",
            STREAM,
            "description",
            "The progress of natrium migrate",
            "subjects",
            List.of(SUBJECTS),
            "max_msgs_per_subject",
            1L,
            "max_bytes",
            needsMaxBytes ? RESERVED_BYTES : -1L,
            "storage",
            "file",
            "discard",
            "new",
            "num_replicas",
            Math.min(MAX_REPLICAS, replicas)));
  }

  /** Creates that stream if it is missing. */
  public void create(long replicas) {
    String request = "STREAM.CREATE." + STREAM;
    if (!exists()
        && target
            .request(
                request, config(replicas, false).members(), RejectedException.MAX_BYTES_REQUIRED)
            .isEmpty()) {
      target.request(request, config(replicas, true).members());
    }
    target.findStream(STREAM).ifPresent(found -> domain = found.domain());
  }

  /** Writes a record unless it is known already. */
  public void update(StreamRecord record) {
    if (!record.equals(records.get(record.stream()))) {
      write(record);
    }
  }

  /** Stores a record. After a failure it may be stored or not. */
  public void write(StreamRecord record) {
    store(record, run, target.retry());
  }

  /**
   * Stores a change in how complete a copy is. That takes nothing over, so a {@code copy} does not
   * make a {@code switch} or an {@code open} fail that runs beside it.
   */
  public void note(StreamRecord record) {
    note(record, target.retry());
  }

  /** Likewise, with its own patience. */
  public void note(StreamRecord record, Retry retry) {
    if (!record.equals(get(record.stream()))) {
      store(record, writers.getOrDefault(record.stream(), run), retry);
    }
  }

  private void store(StreamRecord record, String writer, Retry retry) {
    String stream = record.stream();
    String body = Json.text(Json.with(record.json(), WRITER, writer).members());
    store(stream, body, retry);
    records.put(stream, record);
    writers.put(stream, writer);
  }

  private void store(String key, String body, Retry retry) {
    revisions.put(key, retry.run(answerTime -> compareAndSet(key, body, answerTime)));
    expectedLast.incrementAndGet();
  }

  /** The time by the target's clock, to which all recorded times refer. */
  public Instant now() {
    return target.stream(STREAM).now().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Likewise, but fails if another run has written since this one read the records. */
  public Instant requireUnchanged() {
    StreamInfo stream =
        target.findStream(STREAM).orElseThrow(() -> new TakenOverException(Heartbeat.KEY));
    if (stream.last() != expectedLast.get()) {
      throw new TakenOverException(Heartbeat.KEY);
    }
    return stream.now().truncatedTo(ChronoUnit.MILLIS);
  }

  /** The last time of which a copy has all messages, or what has replaced them, if known. */
  public Optional<Instant> completeAt(StreamRecord record) {
    Optional<Instant> moved = heartbeat().flatMap(beat -> beat.timeOf(record.follower()));
    return record.completeAt().map(own -> moved.filter(own::isBefore).orElse(own));
  }

  /** A record with that time, for a copy that {@code follow} does not keep current any more. */
  public StreamRecord frozen(StreamRecord record) {
    return completeAt(record).map(record::frozenAt).orElse(record);
  }

  public Optional<Heartbeat> heartbeat() {
    return Optional.ofNullable(heartbeat);
  }

  /** Whether this run is the account's {@code follow}, as far as it knows. */
  public boolean isFollower() {
    return heartbeat().filter(beat -> beat.follower().equals(run)).isPresent();
  }

  /** Makes this run the account's {@code follow}. A former one ends when it sees that. */
  public void becomeFollower() {
    latest(Heartbeat.KEY).ifPresent(this::take);
    beat(heartbeat().orElse(new Heartbeat(Json.EMPTY)).follower(run), now());
  }

  /** Records the time of a complete pass, for the copies whose records name this run. */
  public void notePass(Instant time) {
    Workers.each(
        all().stream().filter(each -> !each.follower().equals(run)).toList(),
        each -> note(each.follower().isEmpty() ? each : frozen(each)));
    beat(heartbeat().orElseThrow().passed(run, time), time);
  }

  /** Records why a pass was not complete, for those who look at the target. */
  public void noteProblem(String text) {
    Heartbeat known = heartbeat().orElseThrow();
    if (!known.problem(text).equals(known)) {
      beat(known.problem(text), requireUnchanged());
    }
  }

  private void beat(Heartbeat next, Instant now) {
    List<Optional<Instant>> times =
        all().stream()
            .filter(each -> each.phase() == Phase.COPYING)
            .map(each -> each.completeAt().map(own -> next.timeOf(each.follower()).orElse(own)))
            .toList();
    Heartbeat whole =
        next.oldest(times, now)
            .aside(all().stream().filter(each -> each.phase() == Phase.ASIDE).count());
    store(Heartbeat.KEY, Json.text(whole.json().members()), target.retry());
    heartbeat = whole;
  }

  /** Removes the heartbeat once no copy is left that it could be about, which ends its alert. */
  public void dropHeartbeat() {
    if (all().stream().allMatch(each -> each.phase().isDecided() || each.phase() == Phase.ASIDE)
        && exists()
        && latest(Heartbeat.KEY).isPresent()) {
      target.request("STREAM.PURGE." + STREAM, Map.of("filter", PREFIX + Heartbeat.KEY));
    }
  }

  /** Whether a stored record differs from the known one only by a note. */
  private boolean isNoteOnKnown(String stream, StoredMessage stored) {
    return records.containsKey(stream)
        && body(stored).text(WRITER).equals(writers.get(stream))
        && recordIn(stored).completeLike(get(stream)).equals(get(stream));
  }

  /** Tries again at once after a note, since {@code follow} writes the next one within a pause. */
  private long compareAndSet(String stream, String body, Duration answerTime) {
    for (int attempt = 1; ; attempt++) {
      String expected =
          "Nats-Expected-Last-Subject-Sequence: " + revisions.getOrDefault(stream, 0L);
      try {
        return target
            .exchange(
                PREFIX + stream,
                expected,
                body,
                answerTime,
                reply -> reply.isOfStream(STREAM, domain))
            .number("seq");
      } catch (RejectedException e) {
        e.expect(ApiError.WRONG_LAST_SEQUENCE);
        // An earlier attempt may have lost only its PubAck.
        StoredMessage own =
            latest(stream)
                .filter(last -> body(last).text(WRITER).equals(run) || isNoteOnKnown(stream, last))
                .orElseThrow(() -> new TakenOverException(stream));
        revisions.put(stream, own.sequence());
        if (attempt == ATTEMPTS_AT_ONCE) {
          throw new UnavailableException(e.reason());
        }
      }
    }
  }

  /** Removes a record, but none that another run has written since. */
  public void remove(String stream) {
    target.request(
        "STREAM.PURGE." + STREAM,
        Map.of("filter", PREFIX + stream, "seq", revisions.getOrDefault(stream, 0L) + 1));
    records.remove(stream);
    revisions.remove(stream);
    writers.remove(stream);
  }

  public void deleteIfEmpty() {
    dropHeartbeat();
    if (target.findStream(STREAM).filter(info -> info.messages() == 0).isPresent()) {
      target.request("STREAM.DELETE." + STREAM, Map.of(), ApiError.STREAM_NOT_FOUND);
    }
  }
}
