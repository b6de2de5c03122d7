package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.copy.Divergence;
import io.natrium.tools.migrate.copy.LostMessages;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Opens copies as they are, and needs only the target. It can be repeated. Owner: the main thread.
 *
 * @param accounts see {@link StreamRecord#accounts}
 * @param gap how many sequences each stream skips; empty for an estimate
 */
public record Failover(
    List<StreamRef> streams, List<String> accounts, OptionalLong gap, Report report) {
  private static final String INCOMPLETE =
      "its copy is incomplete: no pass has finished since the target created it, emptied it in a restart, or made room in it";

  /** Fails if the origin could still be switched, since both sides would then take publishes. */
  public static void requireLostOrigin(List<StreamRef> streams, Report report) {
    Findings findings = new Findings(report);
    Workers.each(
        streams,
        each -> {
          Migration migration = each.migration();
          if (migration.findCopy(each.record()).isPresent()
              && Divergence.of(migration, each.name()).isEmpty()) {
            findings.add(
                migration,
                Finding.Kind.MISSED.of(
                    each.name(), "the origin still has this stream", "run 'switch' for it"));
          }
        });
    findings.print();
    findings.requireNoProblem("opened");
  }

  /** Fails before any change if a copy may lack messages of any age. */
  private void requireComplete() {
    Findings findings = new Findings(report);
    Workers.each(
        streams.stream().filter(each -> !each.record().phase().isDecided()).toList(),
        each -> {
          long last = each.migration().findCopy(each.record()).map(StreamInfo::last).orElse(0L);
          if (each.record().isIncomplete(last)) {
            findings.add(
                each.migration(),
                Finding.Kind.MISSED.of(
                    each.name(),
                    INCOMPLETE,
                    each.acceptsLoss() ? "" : "let 'follow' or 'copy' finish"));
          }
        });
    findings.print();
    findings.requireNoProblem("opened");
  }

  public void run() {
    requireComplete();
    // In order, as in a switch, whose run then cannot decide any more.
    streams.forEach(each -> each.write(each.migration().ledger().frozen(each.record())));
    Map<StreamRef, StreamInfo> copies = new LinkedHashMap<>();
    for (StreamRef each : streams) {
      Optional<StreamInfo> copy = each.migration().findCopy(each.record());
      if (copy.isPresent()) {
        copies.put(each, prepare(each, copy.get()));
      } else if (!each.record().phase().isDecided()
          || each.migration().target().findStream(each.name()).isEmpty()) {
        warn(each, "the target has no copy of it");
        each.migration().ledger().remove(each.name());
      }
    }
    copies.keySet().stream()
        .filter(each -> !isFinal(each.record()))
        .forEach(each -> skipWhatWasRead(each, copies));
    copies.forEach(this::decide);
    Workers.each(copies.keySet(), Failover::skipGap);
    Map<StreamRef, StreamRecord> records = new LinkedHashMap<>();
    streams.forEach(
        each -> each.migration().ledger().find(each.name()).ifPresent(it -> records.put(each, it)));
    if (records.isEmpty()) {
      throw new MigrationException("the target has no copy to open");
    }
    Opening opening = new Opening(new Flow(records), report);
    opening.open();
    opening.record();
    report.say(
        "What the origin has stored after these times is missing. Keep clients away from it.");
    report.say(
        "Opened "
            + Report.count(records.size(), "stream")
            + (records.values().stream().allMatch(StreamRecord::hasConsumers)
                ? ". Move the clients to the target."
                : ". Create missing consumers, and move the clients to the target."));
  }

  private StreamInfo prepare(StreamRef stream, StreamInfo copy) {
    JetStream target = stream.migration().target();
    report.say(
        "%s: %s up to sequence %d, and %s"
            .formatted(
                stream,
                Report.count(copy.messages(), "message"),
                copy.last(),
                Report.count(copy.consumerCount(), "consumer")));
    StreamRecord record = stream.record();
    if (isFinal(record)) {
      return copy;
    }
    reportCompleteness(stream, copy);
    Optional.of(LostMessages.describe(record))
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> warn(stream, text));
    JsonObject config = withRoomForJobs(stream, copy, Configs.unparked(copy, record));
    if (copy.hasRetention("interest") && copy.messages() > 0 && !record.hasConsumers()) {
      warn(
          stream,
          "it opens with limits retention, or it would drop its messages; create its consumers, and then set its retention to interest");
      config = Json.with(config, "retention", "limits");
    }
    try {
      target.update(config);
    } catch (RejectedException e) {
      e.expect(RejectedException.SUBJECT_OVERLAP);
      warn(stream, "it opens without its subjects, which another stream has taken");
      target.update(Json.with(config, "subjects", copy.config().texts("subjects")));
    }
    return target.stream(stream.name());
  }

  private void reportCompleteness(StreamRef stream, StreamInfo copy) {
    if (!stream.record().isIncomplete(copy.last())) {
      report.say(
          stream
              + stream
                  .migration()
                  .ledger()
                  .completeAt(stream.record())
                  .map(
                      time ->
                          ": last complete at %s, %s ago"
                              .formatted(time, Report.age(Duration.between(time, copy.now()))))
                  .orElse(": its age is unknown, because an earlier release made the copy"));
    }
  }

  /**
   * An interrupted pass leaves finished jobs beside the new ones. A limit would drop the oldest,
   * whose results may not have arrived.
   */
  private JsonObject withRoomForJobs(StreamRef stream, StreamInfo copy, JsonObject config) {
    long maxMessages = config.number("max_msgs");
    long maxBytes = config.number("max_bytes");
    boolean isOver =
        (maxMessages > 0 && copy.messages() > maxMessages)
            || (maxBytes > 0 && copy.bytes() > maxBytes);
    boolean mayRefuse = !config.flag("allow_msg_schedules") && !config.flag("allow_msg_counter");
    if (!copy.isQueue() || !isOver || !config.text("discard").equals("old")) {
      return config;
    }
    warn(
        stream,
        mayRefuse
            ? "it opens with the discard policy new, or its limits would drop jobs; set that to old once the workers have caught up"
            : "it holds more than its limits allow, and drops its oldest messages");
    return mayRefuse ? Json.with(config, "discard", "new") : config;
  }

  private static boolean isFinal(StreamRecord record) {
    return record.phase().isDecided() && !record.hasTail();
  }

  /** Has each source go on behind the last message that the copy has of it, and says where. */
  private static List<Long> resumeSources(StreamRef stream, StreamInfo copy) {
    List<Map<String, Long>> unknown =
        Collections.nCopies(copy.config().objects("sources").size(), Map.of("seq", 0L));
    JsonObject answer =
        stream
            .migration()
            .target()
            .request(
                "STANDBY.SOURCES." + stream.name(),
                Map.of("origin", copy.copyOf(), "sources", unknown));
    return copy.config().has("mirror")
        ? List.of(copy.last())
        : answer.objects("sources").stream().map(each -> each.number("seq")).toList();
  }

  /**
   * A mirror or source that was copied later than its stream would pass over new messages that get
   * the sequences which it has seen.
   */
  private static void skipWhatWasRead(StreamRef reader, Map<StreamRef, StreamInfo> copies) {
    StreamInfo copy = Objects.requireNonNull(copies.get(reader));
    List<Long> positions = resumeSources(reader, copy);
    for (int i = 0; i < positions.size(); i++) {
      JsonObject link = StreamInfo.upstreams(copy.config()).get(i);
      for (int depth = 0; depth < copies.size(); depth++) {
        StreamInfo upstream =
            copies.get(new StreamRef(reader.migration(), StreamInfo.localName(link)));
        if (upstream == null) {
          break;
        }
        link = upstream.config().object("mirror");
        if (!link.has("name")) {
          reader.migration().skipTo(upstream.name(), positions.get(i));
        }
      }
    }
  }

  private void decide(StreamRef stream, StreamInfo copy) {
    StreamRecord record = stream.record();
    if (!isFinal(record)) {
      record = record.gap(copy.last(), gapEnd(stream, copy));
    }
    if (!record.phase().isDecided()) {
      record =
          record
              .run(stream.migration().ledger().run())
              .accounts(accounts)
              .config(Json.with(copy.config(), "sealed", record.isSealed()));
    }
    stream.write(record.phase(Phase.OPENING).tail(false));
  }

  /** The sequences of a mirror are those of its origin, and a sealed stream gives out none. */
  private long gapEnd(StreamRef stream, StreamInfo copy) {
    StreamRecord record = stream.record();
    if (copy.config().has("mirror") || record.isSealed() || record.phase() == Phase.ASIDE) {
      return copy.last();
    }
    Instant completeAt =
        stream
            .migration()
            .ledger()
            .completeAt(record)
            .filter(any -> !record.isIncomplete(copy.last()))
            .orElse(copy.messages() > 0 ? copy.lastTime() : copy.now());
    long skipped = gap.orElseGet(() -> SequenceGap.estimate(copy, record.peakRate(), completeAt));
    if (skipped > 0) {
      report.say(
          "%s: skipping a gap of %s, which the origin may have used"
              .formatted(stream, Report.count(skipped, "sequence")));
    }
    return copy.last() + skipped;
  }

  /**
   * After the decision, so that no 'follow' takes the gap for messages that the origin has lost.
   */
  private static void skipGap(StreamRef stream) {
    StreamRecord record = stream.record();
    Migration migration = stream.migration();
    if (record.gapAfter() >= 0) {
      migration.skipTo(stream.name(), record.gapEnd());
      new InterruptedPass(migration, migration.target().stream(stream.name()), record).finish();
    }
  }

  private void warn(StreamRef stream, String text) {
    report.say("Warning: " + stream + ": " + text);
  }
}
