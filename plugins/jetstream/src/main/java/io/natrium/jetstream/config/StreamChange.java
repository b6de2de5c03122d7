package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import java.time.Duration;

/** What of a stream may change. */
final class StreamChange {

  private StreamChange() {}

  private static void refuse(boolean wrong, String reason) {
    STREAM_INVALID_CONFIG.when(wrong, reason);
  }

  /** Rejects a change that may not be, and returns the configuration that comes of it. */
  static StreamConfig check(StreamConfig old, StreamConfig wanted) {
    if (Incomplete.opens(wanted)) {
      return Incomplete.opened(old, wanted);
    }
    StreamConfig changed = Incomplete.asMarkedIn(old, wanted);
    refuse(
        changed.storage() != old.storage(),
        "stream configuration update can not change storage type");
    refuse(
        changed.retention() != old.retention()
            && (changed.retention() == Retention.WORKQUEUE
                || old.retention() == Retention.WORKQUEUE),
        "stream configuration update can not change retention policy to/from workqueue");
    refuse(
        !changed.sealed() && old.sealed(),
        "stream configuration update can not unseal a sealed stream");
    refuse(
        !changed.denyDelete() && old.denyDelete(),
        "stream configuration update can not cancel deny message deletes");
    refuse(
        !changed.denyPurge() && old.denyPurge(),
        "stream configuration update can not cancel deny purge");
    ErrorCode.STREAM_MIRROR_NOT_UPDATABLE.when(
        changed.mirror().isPresent() && !changed.mirror().equals(old.mirror()));
    refuse(old.allowMsgTtl() && !changed.allowMsgTtl(), "message TTL status can not be disabled");
    refuse(
        changed.allowMsgCounter() != old.allowMsgCounter(),
        "stream configuration update can not change message counter setting");
    refuse(
        old.allowMsgSchedules() && !changed.allowMsgSchedules(),
        "message schedules can not be disabled");
    refuse(
        changed.persistMode() != old.persistMode(),
        "stream configuration update can not change persist mode");
    return Standby.change(old, changed.sealed() ? seal(changed) : changed);
  }

  /** Nothing comes into a sealed stream, and nothing goes. */
  static StreamConfig seal(StreamConfig config) {
    return config.toBuilder()
        .maxAge(Duration.ZERO)
        .discard(Discard.NEW)
        .denyDelete(true)
        .denyPurge(true)
        .allowRollupHdrs(false)
        .build();
  }
}
