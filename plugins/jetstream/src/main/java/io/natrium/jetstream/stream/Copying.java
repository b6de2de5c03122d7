package io.natrium.jetstream.stream;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.PublishCheck;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.ingest.ScheduleCheck;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import java.util.Optional;

/** Stores what a stream copies from others. Owner: the shard. */
public final class Copying implements CopyingStream {

  private final Stream stream;
  private final RecordLog log;
  private final Publishing publishing;
  private final Ingest ingest;
  private final SourcePositions positions;
  private final PublishHeaders headers = new PublishHeaders();
  private final Answer answer = new Answer();
  private final Removal removal = new Removal();
  private final Record record = new Record();
  private Runnable onCaughtUp = () -> {};
  private boolean isCaughtUp;

  Copying(
      Stream stream,
      RecordLog log,
      Publishing publishing,
      Ingest ingest,
      SourcePositions positions) {
    this.ingest = ingest;
    this.stream = stream;
    this.log = log;
    this.publishing = publishing;
    this.positions = positions;
  }

  @Override
  public long number() {
    return stream.number();
  }

  @Override
  public String account() {
    return stream.account();
  }

  @Override
  public ShardBuffers buffers() {
    return stream.buffers();
  }

  @Override
  public StreamConfig config() {
    return stream.config();
  }

  @Override
  public long next() {
    return publishing.inFlight().next();
  }

  @Override
  public long now() {
    return stream.messages().timeline().clock().now();
  }

  @Override
  public long lastTime() {
    return stream.messages().lastTime();
  }

  @Override
  public boolean hasApplied(long sequence) {
    return stream.hasApplied(sequence);
  }

  @Override
  public SourcePosition position(String source) {
    return positions.get(source);
  }

  @Override
  public Copied mirror(Message message, long sequence, long time, long now) {
    if (isClosed()) {
      return turnAway();
    }
    Message copy = ingest.transform(message);
    headers.read(copy);
    // A restore cannot offer a message again, so its records load what they displace.
    if (stream.lifecycle().isOpen()
        && publishing.check().loadDisplaced(copy, headers, false) == Lookup.PENDING) {
      return result(Outcome.WAIT);
    }
    Outcome outcome = publishing.check().checkCopy(copy, headers, now, answer);
    if (outcome == Outcome.STORE && !removeEndedSchedule(now)) {
      return result(Outcome.WAIT);
    }
    if (outcome == Outcome.STORE) {
      // What is skipped is in the log before the message, and only with it.
      if (sequence > next()) {
        skipTo(sequence - 1, time);
      }
      publishing.numberCopy(copy, headers, time, record);
      log.add(record);
    }
    return result(outcome);
  }

  @Override
  public void identify(String mirror, String identity) {
    stream.changes().note(SourcePositions.of(mirror, identity));
  }

  @Override
  public void resumeAfter(String source, long sequence) {
    stream.changes().note(SourcePositions.of(source, new SourcePosition(sequence, "")));
  }

  @Override
  public void inherit(long created) {
    resumeAfter(SourcePositions.CREATED, created);
  }

  @Override
  public void caughtUp() {
    if (!isCaughtUp) {
      isCaughtUp = true;
      onCaughtUp.run();
    }
  }

  /** Whether a mirror had nearly all of its origin at some time since the start. */
  public boolean isCaughtUp() {
    return isCaughtUp;
  }

  public void onCaughtUp(Runnable listener) {
    onCaughtUp = listener;
  }

  @Override
  public void skipTo(long last) {
    if (stream.lifecycle().takesRecords()) {
      skipTo(last, stream.messages().timeline().lastDate());
    }
  }

  private void skipTo(long last, long time) {
    removal.begin().add(publishing.inFlight().next(), last);
    log.add(removal.finish(record, stream.number(), 0, time));
    publishing.inFlight().skipTo(last);
  }

  @Override
  public Copied source(Message message, long now) {
    return isClosed() ? turnAway() : append(ingest.transform(message), now);
  }

  @Override
  public void countDropped(ApiError refusal) {
    ingest.drops().dropped(1, refusal.reason());
  }

  @Override
  public Copied append(Message copy, long now) {
    if (isClosed()) {
      return turnAway();
    }
    PublishCheck check = publishing.check();
    if (check.duplicate(headers.read(copy), now) != 0) {
      return Copied
          .STORED; // only if the stream was given a duplicate window; it has none by default
    }
    if (check.loadDisplaced(copy, headers, false) == Lookup.PENDING) {
      return result(Outcome.WAIT);
    }
    Outcome outcome = check.checkSourced(copy, headers, now, answer);
    if (outcome == Outcome.STORE && !removeEndedSchedule(now)) {
      return result(Outcome.WAIT);
    }
    if (outcome == Outcome.STORE) {
      publishing.number(check.passed(), headers, now, record);
      log.add(record);
    }
    return result(outcome);
  }

  /**
   * Removes the schedule that the copy in {@link #headers} ends, as its origin has. That takes a
   * record of its own, because replicas of earlier releases would keep the schedule. False if the
   * schedule may be in flight.
   */
  private boolean removeEndedSchedule(long now) {
    StreamConfig config = config();
    if (!headers.has(PublishHeader.SCHEDULE_NEXT)
        || !headers.text(PublishHeader.SCHEDULE_NEXT).equals(ScheduleCheck.PURGE)
        || config.isBeingFilled()
        || config.denyPurge()) {
      return true;
    }
    StreamMessages messages = stream.messages();
    SubjectIndex subjects = messages.subjects();
    int subject = CopiedScheduler.find(headers, config, subjects);
    if (subject == SubjectIndex.NONE) {
      return true;
    }
    if (subjects.flights(subject) > 0) {
      return false;
    }
    long schedule = messages.scheduleOn(subject);
    if (schedule > 0) {
      stream.changes().remove(new long[] {schedule}, 0, now);
    }
    return true;
  }

  private boolean isClosed() {
    return stream.changes().holdsPublishes() || !stream.lifecycle().takesRecords();
  }

  private Copied turnAway() {
    answer.rejected(stream.lifecycle().refusal());
    return stream.changes().holdsPublishes() ? Copied.WAIT : Copied.REFUSED;
  }

  private Copied result(Outcome outcome) {
    headers.release();
    record.release();
    ingest.release();
    return switch (outcome) {
      case STORE -> Copied.STORED;
      case WAIT -> Copied.WAIT;
      case ANSWER -> Copied.REFUSED;
    };
  }

  @Override
  public boolean isLoading() {
    return publishing.check().isLoading();
  }

  @Override
  public Stall takeStall() {
    return publishing.check().reads().takeStall();
  }

  @Override
  public long freeBytes(long now) {
    return publishing.check().freeBytes(now);
  }

  @Override
  public Optional<ArchiveStatus> archive() {
    return stream.messages().catalog().status(stream.messages().bytes());
  }

  @Override
  public ApiError refusal() {
    return answer.error();
  }
}
