package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULER;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_ENDED;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether the copy that one schedule delivers ends the schedule on its subject. The leader
 * writes its decision into the copy, so that followers, recoveries and restores agree. A stored
 * copy without that mark ends nothing. Owner: the shard.
 */
@NullMarked
public final class ScheduleEnds {

  private final StreamMessages messages;

  /** The sequences that the latest schedules were to get; they may be in flight. */
  private final NavigableSet<Long> decided = new TreeSet<>();

  private IntPredicate hasSchedule = subject -> false;

  ScheduleEnds(StreamMessages messages) {
    this.messages = messages;
  }

  /** Whether a stored message ends an earlier schedule on its subject. */
  public static boolean isEnd(PublishHeaders of) {
    return !of.has(SCHEDULER) || of.has(SCHEDULE) || of.has(SCHEDULE_ENDED);
  }

  /** Sets what tells whether the subject with a number has a running schedule. */
  public void schedules(IntPredicate running) {
    hasSchedule = running;
  }

  void onSchedule(long sequence) {
    decided.headSet(messages.lastSequence(), true).clear();
    decided.add(sequence);
  }

  /** The copy as it is to be stored. */
  Message mark(Message copy, int subject, BatchCheck batch) {
    long latest = batch.last(copy);
    if (latest == 0 && subject != SubjectIndex.NONE) {
      latest = messages.subjects().latest(subject);
    }
    boolean followsSchedule =
        (latest > messages.lastSequence() && decided.contains(latest))
            || (subject != SubjectIndex.NONE && hasSchedule.test(subject));
    if (!followsSchedule) {
      return copy;
    }
    byte[] block = HeaderBlock.with(HeaderBlock.of(copy), "Nats-Schedule-Ended", "true");
    return Message.of(copy.subject(), null, block, copy.payload());
  }
}
