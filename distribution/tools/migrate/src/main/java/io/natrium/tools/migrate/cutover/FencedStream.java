package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.read.OriginReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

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
  private final Flow flow;
  private final StreamRef ref;
  private List<JsonObject> removedSources = List.of();
  private long fencedAt;
  private long republished = Long.MAX_VALUE;
  private OptionalLong lastGiven = OptionalLong.empty();
  private long stillAt;
  private long stillSince = System.nanoTime();
  private JsonObject finalConfig = Json.EMPTY;
  private long finalCount;
  private List<ConsumerInfo> finalConsumers = List.of();

  FencedStream(Flow flow, StreamRef ref, StreamCopy copy) {
    this.flow = flow;
    this.ref = ref;
    this.copy = copy;
    migration = ref.migration();
    fence = new Fence(migration);
    stillAt = copy.origin().last();
  }

  StreamRef ref() {
    return ref;
  }

  StreamCopy copy() {
    return copy;
  }

  /** The {@code System.nanoTime()} at which its last change was seen. */
  long stillSince() {
    return stillSince;
  }

  void pause() {
    fence.pause(copy);
  }

  void awaitWorkers(long deadline) {
    new ConsumerCopies(migration).awaitWorkers(copy, deadline);
  }

  void fence(int stage) {
    copy.refresh();
    // The order of the fence, and the recorded positions, follow from these.
    for (String field : List.of("subjects", "sources", "republish")) {
      if (stage < Flow.DECIDED
          && !Objects.equals(
              copy.config().members().get(field), flow.config(ref).members().get(field))) {
        throw new MigrationException("a client has changed the " + field + " of " + ref);
      }
    }
    removedSources = stage < Flow.DECIDED ? List.of() : flow.outsideSources(ref);
    fence.raise(copy, removedSources);
    lastGiven = fence.lastGiven(copy.refresh());
    stillAt = copy.origin().last();
    stillSince = System.nanoTime();
    fencedAt = stillSince;
  }

  /** Copies what is new, and says why the origin does not count as still yet. */
  Optional<String> follow(int stage) {
    copy.append();
    StreamInfo origin = copy.origin();
    if (hasGrown()) {
      stillSince = System.nanoTime();
    }
    if (origin.last() < lastGiven.orElse(0)) {
      lastGiven = fence.lastGiven(origin); // an election may have dropped them
      return Optional.of(ref + " has publishes that wait for its replicas");
    }

    long since = flow.driesAt(ref) <= stage ? stillSince : fencedAt;
    return origin.askedAt() - since < quiet().toNanos() ? Optional.of(growth()) : Optional.empty();
  }

  /** Whether a moved stream has messages that it has yet to copy and republish. */
  boolean isBehind() {
    return copy.config().has("republish")
        && StreamInfo.upstreams(copy.config()).stream()
            .anyMatch(
                source ->
                    flow.upstream(ref, source).isPresent()
                        && copy.origin().stateOf(source).number("lag") > 0);
  }

  /** Notes that a stream to which it republishes is about to close. */
  void receiverCloses() {
    republished = Math.min(republished, stillAt);
  }

  /** Reports what it has stored since then, as from a schedule. */
  void reportUnsent() {
    if (stillAt > republished) {
      for (StreamRef receiver : flow.receivers(ref)) {
        Finding finding =
            Finding.Kind.AT_RISK.of(
                receiver.name(),
                ref + " has stored them during the fence",
                "republish those after " + republished);
        migration
            .report()
            .say("Warning: " + receiver + ": " + finding.count(stillAt - republished).text());
      }
    }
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
        ? Optional.of(ref + " has messages after " + copy.last() + " at the origin")
        : Optional.empty();
  }

  private String growth() {
    JsonObject config = copy.config();
    return ref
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
    if (flow.isOutsideMirror(ref)) {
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
    if (copy.origin().hasRetention("interest")) {
      Workers.each(
          finalConsumers.stream()
              .filter(each -> each.config().flag("sourcing") && !each.config().flag("direct"))
              .toList(),
          this::holdFor);
    }
    copy.prune();
    copy.append();
  }

  /**
   * Makes an interest stream keep its messages for a source that does not move. That takes the
   * consumer over when it connects, and skips what it has.
   */
  private void holdFor(ConsumerInfo consumer) {
    if (flow.feedsMoved(ref, consumer)) {
      return;
    }
    Map<String, Object> config = new HashMap<>(consumer.config().members());
    long floor = consumer.json().object("ack_floor").number("stream_seq");
    if (floor > 0) {
      config.remove("opt_start_time");
      config.putAll(Map.of("deliver_policy", "by_start_sequence", "opt_start_seq", floor + 1));
    }
    config.put("deliver_subject", "_NATRIUM.HELD." + consumer.name());
    migration
        .target()
        .request(
            "CONSUMER.CREATE." + copy.name() + '.' + consumer.name(),
            Map.of("stream_name", copy.name(), "config", config));
  }

  /** What has changed at the origin since {@link #finish} began. */
  Optional<String> change() {
    List<ConsumerInfo> consumers = migration.origin().consumers(copy.origin());
    if (!copy.refresh().config().equals(finalConfig) || !fence.isRaised(copy, removedSources)) {
      return Optional.of("a client updates stream " + ref);
    }
    if (consumers.stream().anyMatch(Fence::isRunning)
        || !definitions(consumers).equals(definitions(finalConsumers))) {
      return Optional.of("a client changes the consumers of " + ref);
    }
    boolean keepsAll =
        copy.origin().hasRetention("limits")
            && finalConfig.number("max_age") == 0
            && !finalConfig.flag("allow_msg_ttl")
            && StreamInfo.upstreams(finalConfig).isEmpty();
    if (keepsAll && copy.origin().messages() < finalCount) {
      return Optional.of("a client removes messages from " + ref);
    }
    return hasGrown() ? Optional.of(growth()) : Optional.empty();
  }

  private static List<JsonObject> definitions(List<ConsumerInfo> consumers) {
    return consumers.stream().filter(ConsumerInfo::isDurable).map(ConsumerInfo::config).toList();
  }
}
