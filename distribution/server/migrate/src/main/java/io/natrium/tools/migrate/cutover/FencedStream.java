package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.read.OriginReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One stream during a switch, and since when its origin has been still. Owner: one thread at a
 * time.
 */
final class FencedStream {
  private static final Duration QUIET = Duration.ofMillis(200);

  /** For an origin that does not say which publishes are in flight. */
  private static final Duration QUIET_UNCONFIRMED = Duration.ofSeconds(1);

  /** Longer than the shortest interval of a schedule, with the rounding of its next time. */
  private static final Duration QUIET_WITH_SCHEDULES = Duration.ofMillis(2_200);

  private final Migration migration;
  private final Fence fence;
  private final StreamCopy copy;
  private final Set<String> moved;
  private OptionalLong lastGiven = OptionalLong.empty();
  private long stillAt = -1;
  private long stillSince;
  private JsonObject finalConfig = Json.EMPTY;
  private long finalCount;
  private List<ConsumerInfo> finalConsumers = List.of();

  FencedStream(Migration migration, StreamCopy copy, Set<String> moved) {
    this.migration = migration;
    this.copy = copy;
    this.moved = moved;
    fence = new Fence(migration);
  }

  StreamCopy copy() {
    return copy;
  }

  /** The {@code System.nanoTime()} at which its last change was seen. */
  long stillSince() {
    return stillSince;
  }

  void fence() {
    fence.raise(copy, moved);
    lastGiven = fence.lastGiven(copy.refresh());
    stillAt = copy.origin().last();
    stillSince = System.nanoTime();
  }

  /** Copies what is new, and says why the origin does not count as still yet. */
  Optional<String> follow() {
    copy.append();
    StreamInfo origin = copy.origin();
    if (hasGrown()) {
      stillSince = System.nanoTime();
    }
    if (origin.last() < lastGiven.orElse(0)) {
      lastGiven = fence.lastGiven(origin); // an election may have dropped them
      return Optional.of(copy.name() + " has publishes that wait for its replicas");
    }

    return origin.askedAt() - stillSince < quiet().toNanos()
        ? Optional.of(growth())
        : Optional.empty();
  }

  private Duration quiet() {
    if (copy.origin().config().flag("allow_msg_schedules")) {
      return QUIET_WITH_SCHEDULES;
    }
    return lastGiven.isPresent() ? QUIET : QUIET_UNCONFIRMED;
  }

  /**
   * Publishes that have passed the fence although it seemed to hold. Schedules may go on firing.
   */
  Optional<String> latePublishes() {
    JsonObject config = copy.config();
    if (config.flag("allow_msg_schedules") || !StreamInfo.upstreams(config).isEmpty()) {
      return Optional.empty();
    }
    copy.refresh();
    return hasGrown()
        ? Optional.of(copy.name() + " has messages after " + copy.last() + " at the origin")
        : Optional.empty();
  }

  private String growth() {
    JsonObject config = copy.config();
    return copy.name()
        + " still gets messages"
        + (config.flag("allow_msg_schedules")
            ? ", probably from a schedule"
            : StreamInfo.upstreams(config).isEmpty() ? "" : " from the streams that it copies");
  }

  /**
   * Whether the last refresh has shown new messages. The markers of expired keys do not count,
   * since the target writes its own. Nor does a mirror that no fence can stop, and that the target
   * resumes.
   */
  private boolean hasGrown() {
    StreamInfo origin = copy.origin();
    long after = stillAt;
    stillAt = origin.last();
    if (origin.config().has("mirror")
        && !moved.contains(StreamInfo.localName(origin.config().object("mirror")))) {
      return false;
    }
    long markers = 0;
    try (OriginReader reader = migration.read(origin, after, stillAt, OriginReader.Need.LEADER)) {
      for (StoredMessage next = reader.next();
          next != null && next.isMarker();
          next = reader.next()) {
        markers++;
      }
    }
    return markers < stillAt - after;
  }

  /**
   * Makes the copy final. Positions come before removals, or a work queue would keep what was
   * acknowledged in between. Messages come after them, for the markers of what has expired.
   */
  void finish() {
    finalConfig = copy.origin().config();
    finalCount = copy.origin().messages();
    finalConsumers = migration.origin().consumers(copy.origin());
    new ConsumerCopies(migration).store(copy, finalConsumers);
    copy.prune();
    copy.append();
  }

  /** What has changed at the origin since {@link #finish} began. */
  Optional<String> change() {
    List<ConsumerInfo> consumers = migration.origin().consumers(copy.origin());
    if (!copy.refresh().config().equals(finalConfig) || !fence.isRaised(copy, moved)) {
      return Optional.of("a client updates stream " + copy.name());
    }
    if (consumers.stream().anyMatch(Fence::isRunning)
        || !definitions(consumers).equals(definitions(finalConsumers))) {
      return Optional.of("a client changes the consumers of " + copy.name());
    }
    boolean keepsAll =
        copy.origin().hasRetention("limits")
            && finalConfig.number("max_age") == 0
            && !finalConfig.flag("allow_msg_ttl")
            && StreamInfo.upstreams(finalConfig).isEmpty();
    if (keepsAll && copy.origin().messages() < finalCount) {
      return Optional.of("a client removes messages from " + copy.name());
    }
    return hasGrown() ? Optional.of(growth()) : Optional.empty();
  }

  private static List<JsonObject> definitions(List<ConsumerInfo> consumers) {
    return consumers.stream().filter(ConsumerInfo::isDurable).map(ConsumerInfo::config).toList();
  }
}
