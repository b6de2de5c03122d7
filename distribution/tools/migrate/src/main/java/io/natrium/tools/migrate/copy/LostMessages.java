package io.natrium.tools.migrate.copy;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The messages that an origin has lost to damage, and that its copy keeps. The origin lists them
 * like removed ones, and nats-server forgets its report at a restart, so the copy's record names
 * them. Owner: one thread at a time.
 */
public final class LostMessages {

  /** Natrium's {@code state.lost} ends at so many. */
  private static final int MAX_REPORTED = 10_000;

  /** Further ranges widen the last one, so that the record stays small. */
  private static final int MAX_RANGES = 1000;

  private final Migration migration;
  private final String stream;

  LostMessages(Migration migration, String stream) {
    this.migration = migration;
    this.stream = stream;
  }

  /** What to tell about a copy; empty if it keeps none. */
  public static String describe(StreamRecord record) {
    long count = record.lost().number("count");
    return count == 0
        ? ""
        : "the origin has lost %s to damage, which the copy keeps"
            .formatted(Report.count(count, "message"));
  }

  private StreamRecord record() {
    return migration.ledger().get(stream);
  }

  private Ranges kept() {
    return Ranges.parse(record().lost().text("ranges"));
  }

  /** Takes out of some removals those that are known to be losses. */
  Ranges withoutKept(Ranges removed) {
    if (migration.acceptsLoss(stream) && !kept().isEmpty()) {
      note(record().lost().text("report"), new Ranges(), 0);
    }
    return removed.minus(kept());
  }

  /**
   * Notes a loss that is in the origin's report.
   *
   * @param origin with that report, and no older than the removals
   * @return those of the removals that are no losses
   */
  Ranges withoutReported(Ranges removed, StreamInfo origin) {
    JsonObject known = record().lost();
    String report = summary(origin);
    long[] listed = origin.lost();
    boolean isNatrium = migration.origin().isNatrium();
    Ranges lost = new Ranges();
    if (isNatrium && listed.length < MAX_REPORTED) {
      lost = removed.minus(removed.minus(Ranges.of(listed)));
    } else if (!report.isEmpty() && (isNatrium || !report.equals(known.text("report")))) {
      lost = removed; // the report does not name them all
    }
    List<long[]> found = new ArrayList<>();
    long count = migration.acceptsLoss(stream) ? 0 : findInCopy(lost, found);
    if (count > 0) {
      kept().forEach((first, last) -> found.add(new long[] {first, last}));
      note(report, Ranges.union(found, MAX_RANGES), known.number("count") + count);
      migration.report().warn(stream, describe(record()));
    } else if (!isNatrium && !report.equals(known.text("report"))) {
      note(report, kept(), known.number("count"));
    }
    return removed.minus(kept());
  }

  private void note(String report, Ranges ranges, long count) {
    migration
        .ledger()
        .note(record().lost(Map.of("report", report, "ranges", ranges.toString(), "count", count)));
  }

  /** Tells one report from the next. Empty for none. */
  private static String summary(StreamInfo origin) {
    JsonObject lost = origin.json().object("state").object("lost");
    return lost.number("bytes") == 0 && origin.lost().length == 0
        ? ""
        : lost.number("bytes") + "/" + origin.lost().length;
  }

  /** Collects the runs of messages that the copy has among some sequences, and counts them. */
  private long findInCopy(Ranges lost, List<long[]> runs) {
    CopyCursor cursor = new CopyCursor(migration.target(), stream);
    long[] count = {0};
    lost.forEach(
        (first, last) -> {
          long from = cursor.advanceTo(first);
          long to = 0;
          for (long next = from; next <= last; next = cursor.advanceTo(next + 1)) {
            to = next;
            count[0]++;
          }
          if (to > 0) {
            runs.add(new long[] {from, to});
          }
        });
    return count[0];
  }
}
