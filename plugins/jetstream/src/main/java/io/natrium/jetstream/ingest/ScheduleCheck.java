package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.ROLLUP;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULER;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_NEXT;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_ROLLUP;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_SOURCE;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_TARGET;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_TIME_ZONE;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_TTL;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.schedule.Schedule;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.time.ZoneId;
import java.util.Optional;

/** Checks what a publisher says about schedules. Owner: the shard. */
public final class ScheduleCheck {

  /** The value of {@code Nats-Schedule-Next} that ends a schedule. */
  public static final String PURGE = "purge";

  private ScheduleCheck() {}

  /** The schedule of a message that has one; empty if it has none or an invalid one. */
  public static Optional<Schedule> schedule(PublishHeaders headers) {
    if (!headers.has(SCHEDULE)) {
      return Optional.empty();
    }
    Optional<ZoneId> zone = Optional.empty();
    if (headers.isThere(SCHEDULE_TIME_ZONE)) {
      zone = Schedule.zone(headers.text(SCHEDULE_TIME_ZONE));
      if (zone.isEmpty()) {
        return Optional.empty();
      }
    }
    return Schedule.parse(headers.text(SCHEDULE), zone);
  }

  /** What is wrong with the schedule that a message has, null for nothing. */
  static ApiError check(Message message, PublishHeaders headers, StreamConfig config, long date) {
    if (!config.allowMsgSchedules()) {
      return ErrorCode.MESSAGE_SCHEDULES_DISABLED.with();
    }
    if (headers.isThere(SCHEDULE_TIME_ZONE)
        && Schedule.zone(headers.text(SCHEDULE_TIME_ZONE)).isEmpty()) {
      return ErrorCode.MESSAGE_SCHEDULES_TIME_ZONE_INVALID.with();
    }
    Optional<Schedule> schedule = schedule(headers);
    if (schedule.isEmpty() || schedule.get().next(date, date) == Long.MAX_VALUE) {
      return ErrorCode.MESSAGE_SCHEDULES_PATTERN_INVALID.with();
    }
    if (headers.ttl(SCHEDULE_TTL) == PublishHeaders.INVALID) {
      return ErrorCode.MESSAGE_SCHEDULES_TTL_INVALID.with();
    }
    if (headers.has(SCHEDULE_ROLLUP) && !headers.text(SCHEDULE_ROLLUP).equals("sub")) {
      return ErrorCode.MESSAGE_SCHEDULES_ROLLUP_INVALID.with();
    }
    if (headers.has(SCHEDULE_TTL) && !config.allowMsgTtl()) {
      return ErrorCode.MESSAGE_TTL_DISABLED.with();
    }
    String subject = message.subject();
    String target = headers.text(SCHEDULE_TARGET);
    if (target.equals(subject) || !isTaken(target, config)) {
      return ErrorCode.MESSAGE_SCHEDULES_TARGET_INVALID.with();
    }
    String source = headers.text(SCHEDULE_SOURCE);
    if (!source.isEmpty()
        && (source.equals(target) || source.equals(subject) || !isTaken(source, config))) {
      return ErrorCode.MESSAGE_SCHEDULES_SOURCE_INVALID.with();
    }
    return headers.has(ROLLUP) && !headers.rollsUpSubject()
        ? ErrorCode.MESSAGE_SCHEDULES_ROLLUP_INVALID.with()
        : null;
  }

  private static boolean isTaken(String subject, StreamConfig config) {
    return Subjects.isValidLiteral(subject)
        && config.subjects().stream().anyMatch(taken -> Subjects.overlap(taken, subject));
  }

  /**
   * What is wrong with the end of a schedule that a publisher wants, null for nothing. Whether the
   * other subject has a schedule is left to the caller.
   */
  static ApiError checkEnd(Message message, PublishHeaders headers, StreamConfig config) {
    String scheduler = headers.text(SCHEDULER);
    if (!headers.text(SCHEDULE_NEXT).equals(PURGE)
        || !Subjects.isValidLiteral(scheduler)
        || scheduler.equals(message.subject())) {
      return ErrorCode.MESSAGE_SCHEDULES_SCHEDULER_INVALID.with();
    }
    return config.allowMsgSchedules() ? null : ErrorCode.MESSAGE_SCHEDULES_DISABLED.with();
  }
}
