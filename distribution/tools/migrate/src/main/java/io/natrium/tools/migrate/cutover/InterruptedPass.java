package io.natrium.tools.migrate.cutover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Ranges;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Brings a copy whose last pass did not finish to a state that its origin once had. It needs only
 * the target, and can be repeated. Owner: one thread for each stream.
 */
record InterruptedPass(Migration migration, StreamInfo copy, StreamRecord record) {

  private JetStream target() {
    return migration.target();
  }

  void finish() {
    long end = record.gapAfter();
    if (end > Math.max(0, record.completeUpTo())) {
      target().next(copy.name(), end - 1).ifPresent(this::dropHalfBatch);
    }
    if (copy.config().flag("allow_rollup_hdrs") && record.rolledUpTo() >= 0) {
      applyRollups(record.rolledUpTo());
    }
  }

  /** The messages of an atomic batch have consecutive sequences, and the last has the commit. */
  private void dropHalfBatch(StoredMessage from) {
    StoredMessage last = from;
    for (Optional<StoredMessage> next = Optional.of(from);
        next.isPresent();
        next = target().next(copy.name(), last.sequence())) {
      last = next.get();
    }
    String count = last.header("Nats-Batch-Sequence");
    if (last.continuesBatch() && count.matches("\\d{1,9}")) {
      long first = Math.max(record.completeUpTo(), last.sequence() - Long.parseLong(count)) + 1;
      long removed = migration.prune(copy, new Ranges().add(Math.max(1, first), last.sequence()));
      migration
          .report()
          .warn(
              copy.name(),
              "dropped "
                  + Report.count(removed, "message")
                  + " of an atomic batch whose end had not arrived");
    }
  }

  /** Otherwise a purged key would have its old value again once its marker expires. */
  private void applyRollups(long after) {
    Map<String, Long> ofSubjects = new HashMap<>();
    long ofAll = 0;
    try (OriginReader reader = migration.readCopy(copy, after)) {
      for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
        switch (next.header("Nats-Rollup").toLowerCase(Locale.ROOT)) {
          case "sub" -> ofSubjects.put(new String(next.subject(), UTF_8), next.sequence());
          case "all" -> ofAll = next.sequence();
          default -> {}
        }
      }
    }
    migration.prune(copy, new Ranges().add(1, ofAll - 1));
    LongStream.Builder replaced = LongStream.builder();
    ofSubjects.forEach((subject, rollup) -> addEarlier(subject, rollup, replaced));
    migration.prune(copy, Ranges.of(replaced.build().sorted().toArray()));
  }

  private void addEarlier(String subject, long rollup, LongStream.Builder sequences) {
    for (long from = 1; from < rollup; from++) {
      Optional<StoredMessage> found =
          target().get(copy.name(), Map.of("seq", from, "next_by_subj", subject));
      from = found.map(StoredMessage::sequence).orElse(rollup);
      if (from < rollup && subject.equals(new String(found.orElseThrow().subject(), UTF_8))) {
        sequences.add(from);
      }
    }
  }
}
