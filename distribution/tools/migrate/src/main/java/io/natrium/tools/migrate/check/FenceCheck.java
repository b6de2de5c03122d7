package io.natrium.tools.migrate.check;

import static io.natrium.tools.migrate.finding.Finding.Kind.AT_RISK;
import static io.natrium.tools.migrate.finding.Finding.Kind.MISSED;
import static io.natrium.tools.migrate.finding.Finding.Kind.REFUSED;
import static io.natrium.tools.migrate.finding.Finding.Kind.REPEATED;

import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.function.Consumer;

/** Looks at the origin of a stream that was switched. Thread: any. */
record FenceCheck(Migration migration, Consumer<Finding> out) {
  void run(String name) {
    StreamRecord record = migration.ledger().get(name);
    if (!record.hasTail() && record.phase() != Phase.REVERTING) {
      migration.origin().findStream(name).ifPresent(origin -> check(origin, record));
    }
  }

  private void check(StreamInfo origin, StreamRecord record) {
    String name = origin.name();
    boolean isLifted = Configs.takesPublishes(origin.config());
    if (isLifted) {
      out.accept(
          REFUSED.of(
              name,
              "its fence was lifted, and it takes publishes at the origin again",
              "stop what has updated it, and set its subjects to "
                  + Configs.fenceSubject(record.run(), name)
                  + " or run 'revert'"));
    }
    for (ConsumerInfo each : migration.origin().consumers(origin)) {
      if (each.isDurable() && !each.pauseUntil().equals(Configs.FENCE_PAUSE)) {
        out.accept(
            REPEATED
                .of(
                    name,
                    "its fence was lifted, and it delivers at the origin too",
                    "move its workers to the target")
                .consumer(each.name()));
      }
    }
    // Schedules, mirrors and sources go on behind a fence, and the target runs them too.
    boolean growsByItself =
        origin.config().flag("allow_msg_schedules")
            || !StreamInfo.upstreams(origin.config()).isEmpty();
    long after = origin.created().equals(record.created()) ? switchedAt(record) : 0;
    if (origin.last() > after && record.config().has("subjects")) {
      long late =
          origin.last()
              - after
              - (growsByItself || origin.config().has("subject_delete_marker_ttl")
                  ? ownMessages(origin, after)
                  : 0);
      if (late > 0) {
        out.accept(
            (growsByItself && !isLifted ? AT_RISK : MISSED)
                .of(
                    name,
                    "they reached the origin after the switch",
                    "publish those after " + after + " again at the target")
                .count(late));
      }
    }
  }

  /** Without a record, only what lies beyond the target's end is known to be new. */
  private long switchedAt(StreamRecord record) {
    return record.last() >= 0
        ? record.last()
        : migration
            .target()
            .findStream(record.stream())
            .filter(copy -> copy.copyOf().isEmpty())
            .map(StreamInfo::last)
            .orElse(Long.MAX_VALUE);
  }

  /**
   * How many messages no client has published. Markers expire in turn, so with those, what is gone
   * counts too.
   */
  private long ownMessages(StreamInfo origin, long after) {
    long own = 0;
    long gone = origin.last() - after;
    try (OriginReader reader =
        migration.read(origin, after, origin.last(), OriginReader.Need.LEADER)) {
      for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
        gone--;
        own +=
            next.isMarker()
                    || next.hasHeader("Nats-Scheduler")
                    || next.hasHeader("Nats-Stream-Source")
                ? 1
                : 0;
      }
    }
    return own + (origin.config().has("subject_delete_marker_ttl") ? gone : 0);
  }
}
