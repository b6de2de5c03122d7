package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.RecordLog;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Removes in slices what an applied record, such as a rollup, has removed in principle. Nobody may
 * see the difference: readers and decisions wait, the log writes no checkpoint, and a record whose
 * effect depends on the rest {@linkplain #finish finishes} it first. Replicas may thus slice
 * differently. Owner: the shard.
 */
@NullMarked
public final class DeferredRemovals {
  /** With more than this, a replica that applies faster than it removes has to catch up. */
  private static final int MAX_UNFINISHED = 4096;

  private static final long STEPS = WorkMeter.ROUND / 2;

  /** The chosen messages from the cursor to before a sequence. */
  private record Rest(SubjectFilter filter, Cursor cursor, long before, RemovalCause cause) {}

  private final StreamMessages messages;
  private final MessageSearch search;
  private final RecordLog log;
  private final ArrayDeque<Rest> unfinished = new ArrayDeque<>(0);
  private Runnable onStep = () -> {};

  private enum State {
    IDLE,
    /** The log is being asked for steps, and runs the first one at once. */
    SCHEDULING,
    SCHEDULED
  }

  private State state = State.IDLE;

  DeferredRemovals(StreamMessages messages, MessageSearch search, RecordLog log) {
    this.messages = messages;
    this.search = search;
    this.log = log;
  }

  /** Sets who is told after messages were removed outside a record. */
  public void onStep(Runnable listener) {
    onStep = listener;
  }

  boolean isEmpty() {
    return unfinished.isEmpty();
  }

  void add(SubjectFilter filter, long before, RemovalCause cause) {
    long from = messages.pages().hasPaged() && filter.isNarrow() ? filter.lowerBound() : 0;
    unfinished.add(new Rest(filter, new Cursor().at(from), before, cause));
    while (unfinished.size() > MAX_UNFINISHED) {
      advance(STEPS);
    }
    if (state == State.IDLE) {
      state = State.SCHEDULING;
      log.applyInSteps(this::step);
    }
  }

  private boolean step() {
    boolean isWithinRecord = state == State.SCHEDULING;
    if (!isEmpty() && !(isWithinRecord && search.pages().readers().meter().mustYield())) {
      advance(STEPS);
      if (!isWithinRecord) {
        messages.trim();
        onStep.run();
      }
    }
    state = isEmpty() ? State.IDLE : State.SCHEDULED;
    return !isEmpty();
  }

  /** Whether a message is among those that are still to be removed. */
  public boolean covers(long sequence, int subject) {
    return !isEmpty()
        && unfinished.stream()
            .anyMatch(rest -> sequence < rest.before() && rest.filter().chooses(subject));
  }

  /** Removes the rest in one piece. */
  public void finish() {
    advance(Long.MAX_VALUE);
  }

  /** All messages are gone. */
  void clear() {
    unfinished.clear();
  }

  /** Works for about so many steps. */
  void advance(long maxSteps) {
    long start = search.steps();
    while (!isEmpty() && search.steps() - start < maxSteps) {
      Rest rest = unfinished.element();
      Cursor cursor = rest.cursor();
      Lookup next =
          rest.filter()
              .seek(
                  cursor.at(Math.max(cursor.sequence, messages.firstSequence())),
                  ReadQueue.SLICE_STEPS);
      if (next != Lookup.ABSENT
          && cursor.sequence < rest.before()
          && messages.pages().isPagedOut(cursor.sequence)) {
        messages.blocking().pageIn(cursor.sequence);
        search.spend(STEPS);
        next =
            rest.filter().seek(cursor, ReadQueue.SLICE_STEPS); // before a reader evicts the chunk
      }
      if (next == Lookup.ABSENT || cursor.sequence >= rest.before()) {
        unfinished.remove();
        if (rest.cause() == RemovalCause.PURGE) {
          messages.tellPurged();
        }
      } else if (next == Lookup.FOUND) {
        remove(rest);
      }
    }
  }

  private void remove(Rest rest) {
    messages.removeFor(rest.cause());
    try {
      messages.remove(rest.cursor().sequence++, false);
    } finally {
      messages.removeFor(RemovalCause.ORDINARY);
    }
    search.spend(WorkMeter.REMOVAL);
  }
}
