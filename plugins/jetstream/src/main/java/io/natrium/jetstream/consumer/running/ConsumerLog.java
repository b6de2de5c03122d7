package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.receiver.HeldSends;
import io.natrium.jetstream.consumer.running.ScheduledConsumer.Recorded;
import io.natrium.jetstream.consumer.state.Commits;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes down what happens to the consumers in a log, some of it later: losing what a client did
 * not ask to have stored means another delivery, and no loss. Its records have ascending numbers,
 * and one with all of a consumer includes those before it, so that a recovery plays none twice.
 * Owned by the thread of the log.
 */
public final class ConsumerLog implements Commits {

  private static final long NEVER = Long.MAX_VALUE;

  /** For so long deliveries and acknowledgements are only in memory. */
  private static final long DELAY = 100_000_000;

  /** For so long a waiting pull request is only in memory; most get their messages before. */
  private static final long PULL_DELAY = 10_000_000;

  /** For so long a new watch is only in memory. One that just reads what is there ends before. */
  private static final long WATCH_DELAY = 20_000_000;

  private record Waiting(long number, List<Waiter> waiters) {}

  private record Deletion(long number, ScheduledConsumer consumer) {}

  private final RecordLog log;
  private final @Nullable HeldSends held;
  private final Record record = new Record();
  private final Packed packed = new Packed();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();
  private final List<ScheduledConsumer> lostDeletions = new ArrayList<>();
  private final List<ScheduledConsumer> changed = new ArrayList<>();
  private List<Waiter> waiters = new ArrayList<>();
  private long written;

  /** Number of the last record that will be applied; those of a checkpoint are not. */
  private long expected;

  /** Number of the last record for which the answer to a request has to wait. */
  private long promised;

  private long applied;
  private long due = NEVER;
  private long lastWrite;
  private Runnable onDue = () -> {};

  public ConsumerLog(RecordLog log) {
    this(log, null);
  }

  /** Makes the log of a replicated stream, whose deliveries can wait for their records. */
  public ConsumerLog(RecordLog log, @Nullable HeldSends held) {
    this.log = log;
    this.held = held;
  }

  /** Null unless the log is that of a group's leader. */
  @Nullable HeldSends held() {
    return held;
  }

  /** Sends nothing that waits for a record, and ends its pull requests with a status. */
  void discardHeld(String status) {
    if (held != null) {
      held.discard(status);
    }
  }

  /** Begins behind the last record that there is. */
  public void begin(long last) {
    written = last;
    expected = last;
    applied = last;
  }

  /** Sets who is told when there is something to write. */
  public void onDue(Runnable listener) {
    onDue = listener;
  }

  /** Number of the last record. */
  long written() {
    return written;
  }

  /** Rises with each record that a request must not be confirmed before. */
  public long promised() {
    return promised;
  }

  /** Whether a consumer of a name is gone, and could still come back. */
  public boolean isDeleting(long stream, String name) {
    return deletions.stream()
        .map(Deletion::consumer)
        .anyMatch(each -> each.stream() == stream && each.name().equals(name));
  }

  /** Something may have happened to a consumer. */
  public void onChanged(ScheduledConsumer consumer, long now) {
    if (!consumer.isStored()) {
      consumer.consumer().state().progress().clear();
    } else if (!consumer.changed && consumer.consumer().hasUnrecordedChanges()) {
      writeBy(consumer, now + DELAY);
    }
    if (held != null && held.awaitsRecord() && due != 0) {
      due = 0;
      onDue.run();
    }
  }

  /** A pull request that no record has is still waiting after its consumer has run. */
  void onPullWaiting(ScheduledConsumer consumer, long now) {
    writeBy(consumer, now + PULL_DELAY);
  }

  private void writeBy(ScheduledConsumer consumer, long time) {
    if (!consumer.changed) {
      consumer.changed = true;
      changed.add(consumer);
    }
    due = Math.min(due, time);
    onDue.run();
  }

  @Override
  public void whenStored(Waiter waiter) {
    waiters.add(waiter);
    due = 0;
    onDue.run();
  }

  /** Adds all that has happened to the open batch now. */
  public void flush(long now) {
    due = 0;
    write(now);
  }

  /** Fails everybody who waits, because the log is not used any more. */
  public void abandon(IOException cause) {
    waiting.add(new Waiting(expected, waiters));
    waiters = new ArrayList<>();
    discardHeld(Status.LEADERSHIP_CHANGE);
    onRejected(List.of(), cause);
  }

  /** When there is something to write. */
  public long due() {
    return due;
  }

  /** Adds what has happened to the open batch of the log, if it is time. */
  public void write(long now) {
    if (now < due) {
      return;
    }
    lastWrite = now;
    due = NEVER;
    writeProgress(now);
    if (held != null) {
      held.onWritten(expected);
      held.onCommitted(applied);
    }
    if (waiters.isEmpty()) {
      return;
    }
    if (expected <= applied) {
      waiters.forEach(each -> each.done(null));
      waiters.clear();
    } else {
      waiting.add(new Waiting(expected, waiters));
      waiters = new ArrayList<>();
    }
  }

  private void writeProgress(long now) {
    writeLostDeletions(now);
    for (ScheduledConsumer each : changed) {
      each.changed = false;
      Progress progress = each.consumer().state().progress();
      if (each.recorded != Recorded.FULLY) {
        writeAll(each, now);
      } else {
        // Even if a checkpoint has it all already: somebody may wait for this record.
        each.consumer().recordPulls();
        Packed pulls = each.consumer().state().pulls().takeChanges();
        record.set(
            RecordType.CONSUMER_PROGRESS,
            each.stream(),
            ++written,
            each.consumer().state().dateOf(now));
        expected = written;
        log.add(ConsumerRecord.fill(record, each.name(), pulls, progress.finish()));
        progress.clear();
      }
    }
    changed.clear();
  }

  /** Comes first, because there may be another consumer of the same name now. */
  private void writeLostDeletions(long now) {
    for (ScheduledConsumer each : lostDeletions) {
      writeDeleted(each, now);
    }
    lostDeletions.clear();
  }

  /** Adds all of every consumer for a checkpoint. */
  public void checkpoint(Iterable<ScheduledConsumer> all, long now) {
    lostDeletions.clear();
    long last = expected;
    for (ScheduledConsumer each : all) {
      writeAll(each, now);
    }
    expected = last;
  }

  /** Adds a record of a new consumer, now or soon. */
  public void writeCreated(ScheduledConsumer each, long now) {
    if (each.isReplaceable()) {
      each.recorded = Recorded.NOT_YET;
      writeBy(each, now + WATCH_DELAY);
    } else {
      writeDefinition(each, now);
    }
  }

  /** Adds a record of a consumer that is new or has another configuration. */
  public void writeDefinition(ScheduledConsumer each, long now) {
    writeAll(each, now);
    each.definedBy = each.isStored() ? written : 0;
  }

  /** Adds it again unless it is stored, so that a repeated request is not confirmed too early. */
  public void repeatDefinition(ScheduledConsumer each, long now) {
    if (each.definedBy > applied) {
      writeDefinition(each, now);
    }
  }

  /** Adds a record with all of a consumer. */
  public void writeAll(ScheduledConsumer each, long now) {
    if (each.isStored()) {
      writeLostDeletions(now);
      each.recorded = Recorded.FULLY;
      Consumer consumer = each.consumer();
      consumer.recordPulls();
      packed.clear();
      ConsumerRecord.write(each.json(), consumer.created(), consumer.state(), packed);
      add(RecordType.CONSUMER, each, packed, now);
      promised = written;
    }
  }

  /** Adds a record with all of a consumer that does not run, and returns it borrowed. */
  public Record write(long stream, ConsumerRecord consumer) {
    packed.clear();
    consumer.write(packed);
    add(RecordType.CONSUMER, stream, consumer.name(), packed, consumer.state().recorded(), true);
    return record;
  }

  /** Adds a record that deletes a consumer that does not run. */
  public void writeDeleted(long stream, String consumer, long now) {
    packed.clear();
    add(RecordType.CONSUMER_DELETED, stream, consumer, packed, now, true);
  }

  /** Adds a record that says that a consumer is gone. */
  void writeDeleted(ScheduledConsumer each, long now) {
    if (each.recorded == Recorded.NOT_YET) {
      changed.remove(each); // it stays marked, so nothing adds it again
      due = changed.isEmpty() && due != 0 && lostDeletions.isEmpty() ? NEVER : due;
    } else if (each.isStored()) {
      each.recorded = Recorded.FULLY;
      each.consumer().state().progress().clear();
      packed.clear();
      add(RecordType.CONSUMER_DELETED, each, packed, now);
      deletions.add(new Deletion(written, each));
      promised = each.isReplaceable() ? promised : written;
    }
  }

  private void add(RecordType type, ScheduledConsumer each, Packed payload, long now) {
    add(
        type,
        each.stream(),
        each.name(),
        payload,
        each.consumer().state().dateOf(now),
        type != RecordType.CONSUMER_PROGRESS && !each.isReplaceable());
  }

  private void add(
      RecordType type,
      long stream,
      String consumer,
      Packed payload,
      long now,
      boolean isStoredTwice) {
    expected = ++written;
    log.add(
        ConsumerRecord.fill(record.set(type, stream, written, now), consumer, payload)
            .storeTwice(isStoredTwice));
  }

  /** A record is stored. */
  public void onApplied(long number) {
    applied = Math.max(applied, number);
    if (held != null) {
      held.onCommitted(applied);
    }
    while (!deletions.isEmpty() && deletions.peek().number() <= applied) {
      deletions.poll();
    }
    while (!waiting.isEmpty() && waiting.peek().number() <= applied) {
      waiting.poll().waiters().forEach(each -> each.done(null));
    }
  }

  /** Nothing of what was written and not applied is stored. */
  public void onRejected(Iterable<ScheduledConsumer> all, IOException cause) {
    long stored = applied;
    applied = expected;
    while (!deletions.isEmpty()) {
      lostDeletions.add(deletions.poll().consumer());
    }
    for (ScheduledConsumer each : all) {
      each.recorded = Recorded.PARTLY;
      each.definedBy = each.definedBy > stored ? Long.MAX_VALUE : each.definedBy;
      if (!each.changed && each.isStored()) {
        each.changed = true;
        changed.add(each);
      }
    }
    due = Math.min(due, lastWrite + DELAY); // not at once: the disk is still full
    while (!waiting.isEmpty()) {
      waiting.poll().waiters().forEach(each -> each.done(cause));
    }
  }
}
