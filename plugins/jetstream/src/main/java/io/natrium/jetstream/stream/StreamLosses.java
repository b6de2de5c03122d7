package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.loss.Damage;
import io.natrium.shared.log.loss.Damage.Extent;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.loss.Sequences;
import io.natrium.spi.monitor.HealthCheck.Problem;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works out what damage has taken from the streams of a file shard, and keeps their {@link
 * LossReport}. It leaves out the replicas that peers repair. Owner: the shard.
 */
@NullMarked
public final class StreamLosses {

  private static final Logger LOG = LoggerFactory.getLogger(StreamLosses.class);

  private final StreamTable table;
  private final LossReport report;
  private final boolean isClustered;
  private volatile boolean hasOnlyCopies;
  private Executor saver = Runnable::run;

  /** How far each stream that is gone may have come, by its number. */
  private final Map<Long, Long> ends = new ConcurrentHashMap<>();

  public StreamLosses(StreamTable table, LossReport report, boolean isClustered) {
    this.table = table;
    this.report = report;
    this.isClustered = isClustered;
  }

  /** Thread: any. */
  public LossReport report() {
    return report;
  }

  /** Whether the shard had a stream without other replicas when it was last idle. Thread: any. */
  public boolean hasOnlyCopies() {
    return hasOnlyCopies;
  }

  /**
   * The last sequence that a lost stream of a name may have given away, 0 for none. A lost stream
   * without a known name may have had any, until an operator accepts its loss. Thread: any.
   */
  public long endOfLost(String account, String name) {
    return ends.entrySet().stream()
        .filter(
            lost ->
                report
                    .names()
                    .find(lost.getKey())
                    .map(title(account, name)::equals)
                    .orElse(!report.isAccepted(lost.getKey())))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  private static String title(String account, String name) {
    return account + " > " + name;
  }

  static boolean isOnlyCopy(Stream stream) {
    return stream.replica() == null || stream.config().numReplicas() <= 1;
  }

  /**
   * Whether this server alone chooses its next sequences. A mirror or a copy fetches its end again.
   */
  private static boolean numbersItself(Stream stream) {
    StreamConfig config = stream.config();
    return (stream.replica() == null || stream.replica().group().isAloneAndApplied())
        && config.mirror().isEmpty()
        && !config.isBeingFilled();
  }

  /** Has the losses of a stream reported, also those that a read or a scrub finds later. */
  private void watch(Stream stream) {
    report.names().put(stream.number(), title(stream.account(), stream.name()));
    stream
        .messages()
        .losses()
        .onLoss(
            (from, to) -> {
              if (isOnlyCopy(stream)) {
                report.addMessages(stream.number(), from, to);
                stream.messages().losses().reported(from, to);
              }
            });
  }

  /**
   * Assesses what the recovery of a journal has found, before any stream takes a publish. Blocks.
   */
  public void recovered(RecordLog journal) {
    List<Damage> damage = report.damage();
    for (Stream stream : table.all()) {
      stream.applied().restored();
      watch(stream);
      if (isOnlyCopy(stream)) {
        locate(stream, damage);
        damage.forEach(each -> findEnd(stream, each));
        show(stream);
      }
    }
    damage.forEach(this::findStreams);
    report.lostStreams().forEach(this::noteEnd);
    if (!report.problems().isEmpty()) {
      table.all().forEach(stream -> report.addSurvivor(stream.number()));
    }
    if (!damage.isEmpty() && damage.stream().allMatch(Damage::isInherited)) {
      report
          .problems()
          .forEach(loss -> LOG.warn("A former release has lost {} in {}", loss, report.shard()));
      report.excuseProblems();
    }
    report.assessed();
    hasOnlyCopies = !lastSequences().isEmpty();
    table.onAdded(this::watch);
    table.reserve(journal.reservedStreams());
    Set<Long> reported = new HashSet<>(report.streams());
    reported.addAll(ends.keySet());
    journal.lastSequences(
        () -> {
          report.names().retain(number -> table.find(number) != null || reported.contains(number));
          Map<Long, Long> last = lastSequences();
          hasOnlyCopies = !last.isEmpty();
          return last;
        });
    problem().ifPresent(problem -> LOG.error("{}; {}", problem.text(), problem.remedy()));
    save();
  }

  private void save() {
    try {
      report.save();
    } catch (IOException e) {
      LOG.error("The report of losses cannot be stored yet: {}", FailureText.of(e));
    }
  }

  /** Names the threads that may block, before the shard runs. */
  public void saveOn(Executor workers) {
    saver = workers;
  }

  /** Whether a repair may bring messages back to a stream, and so has to know of its purges. */
  public boolean mayGetRepaired(Stream stream) {
    return report.hasOutlived(stream.number());
  }

  /**
   * Notes a purge that has taken effect.
   *
   * @param last the last sequence of the stream when the purge began
   * @return completes on any thread, once a repair would find the note
   */
  public CompletionStage<Void> purged(Stream stream, AccountStreams.Purge purge, long last) {
    long before = purge.before() > 0 ? Math.min(purge.before(), last + 1) : last + 1;
    if (purge.keep() > 0 && PurgeRecord.isAll(purge.subject())) {
      before = Math.min(before, stream.messages().firstSequence());
    }
    report.purges().add(stream.number(), purge.subject(), before);
    return CompletableFuture.runAsync(this::save, saver);
  }

  /** Finds the sequences of the messages that the checkpoint only counts. */
  private void locate(Stream stream, List<Damage> damage) {
    StreamMessages messages = stream.messages();
    long missing = messages.losses().missingAtStart();
    if (missing == 0) {
      return;
    }
    Sequences lost = new Sequences();
    for (Damage each : damage) {
      each.suspects(stream.number(), messages.lastSequence())
          .forEach((from, to) -> addAbsent(messages, from, to, lost));
    }
    messages.losses().forEach(lost::add);
    if (lost.count() < missing) {
      addAbsent(
          messages, Math.max(1, messages.firstSequence() - missing), messages.lastSequence(), lost);
      if (!damage.isEmpty()) { // else a former release has repaired the store
        report.addUnknown();
      }
    }
    lost.forEach((from, to) -> report.addMessages(stream.number(), from, to));
  }

  private static void addAbsent(StreamMessages messages, long from, long to, Sequences absent) {
    for (long at = from; at <= to; ) {
      long next = messages.blocking().nextSequence(at);
      absent.add(at, next == 0 ? to : Math.min(to, next - 1));
      at = (next == 0 ? to : messages.pages().index().endOfRun(next)) + 1;
    }
  }

  /** Reports the sequences behind the last message that may have been acknowledged. */
  private void findEnd(Stream stream, Damage damage) {
    StreamConfig config = stream.config();
    if (!damage.mayHaveTakenEndOf(stream.number())) {
      return;
    }
    long last = stream.messages().lastSequence();
    long end =
        damage.isExact()
            ? damage.lastSequences().getOrDefault(stream.number(), 0L)
            : last + damage.maxRecords();
    if (config.mirror().isPresent() || config.isBeingFilled()) {
      if (end > last) {
        LOG.warn(
            "Stream '{} > {}' may have lost its messages after sequence {}, and needs its origin to get them again",
            stream.account(),
            stream.name(),
            last);
      }
      return;
    }
    if (end > last) {
      report.addMessages(stream.number(), last + 1, end);
    }
    if (!damage.isExact() || end > last && !numbersItself(stream)) {
      report.addUnknown();
    }
  }

  private void show(Stream stream) {
    if (!report.isEmpty()) {
      if (numbersItself(stream)) {
        stream.messages().skipTo(report.messages(stream.number()).last());
      }
      report.openMessages(stream.number()).forEach(stream.messages().losses()::reported);
    }
  }

  private void noteEnd(long number, long last) {
    if (table.find(number) == null) {
      ends.merge(number, Math.max(last, report.messages(number).last()), Math::max);
    }
  }

  private void findStreams(Damage damage) {
    damage
        .lastSequences()
        .forEach(
            (number, last) -> {
              boolean isOpenEnded = !damage.isExact() && damage.mayHaveTakenEndOf(number);
              noteEnd(number, isOpenEnded ? last + damage.maxRecords() : last);
            });
    // Messages without a stream do not tell whether they were a replica's.
    Map<Long, Long> expected = damage.isExact() || !isClustered ? damage.lastSequences() : Map.of();
    expected.forEach(
        (number, last) -> {
          if (table.find(number) == null) {
            report.addStream(number, last);
          }
        });
    boolean concerns = !isClustered || !expected.isEmpty() || !lastSequences().isEmpty();
    if (damage.extent() == Extent.UNKNOWN && concerns) {
      report.addUnknown();
    }
  }

  private Map<Long, Long> lastSequences() {
    Map<Long, Long> last = new HashMap<>();
    for (Stream stream : table.all()) {
      if (isOnlyCopy(stream)) {
        last.put(stream.number(), stream.messages().lastSequence());
      }
    }
    return last;
  }

  /** Takes what an operator has accepted out of the streams' states. */
  public void accepted() {
    for (Stream stream : table.all()) {
      Sequences accepted = report.messages(stream.number());
      report.openMessages(stream.number()).forEach(accepted::remove);
      accepted.forEach(stream.messages().losses()::accept);
    }
  }

  /** The losses that fail the health check until they are accepted. Thread: any. */
  public Optional<Problem> problem() {
    List<String> problems = report.problems();
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem(
                    "JetStream has lost "
                        + String.join(", and ", problems)
                        + " in "
                        + report.shard())
                .remedy(
                    "stop the server and try natrium store repair, or go on with natrium store accept-loss"));
  }

  /**
   * Warns if a start finds every message too old, which is what a clock that is ahead looks like.
   */
  static void warnIfExpired(Stream stream) {
    StreamMessages messages = stream.messages();
    long maxAge = stream.config().maxAge().toNanos();
    long date = messages.timeline().clock().date();
    if (maxAge > 0
        && messages.count() > 0
        && date - messages.lastTime() > maxAge
        && !stream.config().isBeingFilled()) {
      LOG.warn(
          "Stream '{} > {}': all {} messages are older than max_age and expire. The newest is from {}, and the clock says {}",
          stream.account(),
          stream.name(),
          messages.count(),
          Instant.ofEpochSecond(0, messages.lastTime()),
          Instant.ofEpochSecond(0, date));
    }
  }
}
