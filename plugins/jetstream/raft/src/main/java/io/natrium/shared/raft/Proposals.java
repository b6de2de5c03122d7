package io.natrium.shared.raft;

import io.natrium.shared.log.Record;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * What a leader wants to replicate, until it is applied. Records gather while the disk is busy, so
 * one force serves all that waits. Owner: the shard.
 */
final class Proposals {

  /** The bounds of {@link #full}. */
  private static final int MIN_FULL = 64 << 10;

  private static final int MAX_FULL = 256 << 10;

  /** So many entries fit into the window of each link, so that other groups get their turns. */
  private static final int ENTRIES_PER_WINDOW = 16;

  /** With so many entries in the log and not applied, only full ones follow. */
  private static final int MOST_SMALL = 128;

  /** Entries that may be in the log and not applied. MicroRaft takes 1,000. */
  private static final int MOST_FLYING = 768;

  private static final class Proposal {
    final Body body;

    /** Null if nobody waits. */
    final CompletableFuture<Object> result;

    long index;

    Proposal(Body body, CompletableFuture<Object> result) {
      this.body = body;
      this.result = result;
    }
  }

  private final Group group;

  private final ArrayDeque<Proposal> ready = new ArrayDeque<>();
  private final ArrayDeque<Proposal> flying = new ArrayDeque<>();

  /** The records of the next entry, null if there is none. */
  private Records open;

  /** The bytes that recent entries had, so that the next one seldom outgrows its first array. */
  private int expected;

  /** Bytes at which an entry ends at the next boundary. */
  private int full = MIN_FULL;

  private long bytes;

  Proposals(Group group) {
    this.group = group;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Sizes the next entries for the smallest window of the links. Each entry costs a round of the
   * library, a frame, an answer and a record in each journal.
   */
  void fitTo(long window) {
    full = Math.clamp(window / ENTRIES_PER_WINDOW, MIN_FULL, MAX_FULL);
  }

  private void count(long more) {
    bytes += more;
    group.host().propose(more);
  }

  void add(Record record) {
    if (open != null
        && open.size() + Records.length(record) > group.host().limits().entry() + MIN_FULL) {
      cut(); // such as among many schedules that are due at once; no atomic batch is that long
    }
    if (open == null) {
      // No more than it has in flight, so that the unused room of all groups is bounded too.
      open = new Records(group.host().arrays(), (int) Math.min(expected, bytes));
    }
    int before = open.size();
    open.add(record);
    count(open.size() - before);
  }

  /** Adds an entry of its own, behind the records that were added. */
  void add(Body body, CompletableFuture<Object> result) {
    cut();
    ready.add(new Proposal(body, result));
    count(body.length);
  }

  /** The records until now need not be in one entry with the next ones. */
  void boundary() {
    if (open != null && open.size() >= full) {
      cut();
    }
  }

  private void cut() {
    if (open != null) {
      expected = Math.min(2 * full, Math.max(open.size(), expected - expected / 4));
      ready.add(new Proposal(open.take(), null));
      open = null;
    }
  }

  boolean isEmpty() {
    return open == null && ready.isEmpty() && flying.isEmpty();
  }

  /** Appends the next entry to the log; returns its bytes, or -1 if none can be appended now. */
  long appendNext() {
    boundary();
    if (flying.size() >= MOST_FLYING) {
      return -1;
    }
    if (group.journal().isSettled() && flying.size() < MOST_SMALL) {
      cut();
    }
    if (ready.isEmpty() || !group.engine().propose(ready.peek().body)) {
      return -1;
    }
    Proposal next = ready.poll();
    next.index = group.log().last().index();
    flying.add(next);
    return next.body.length;
  }

  /** An entry is applied; returns whether somebody has waited for its result. */
  boolean applied(long index, Object result) {
    if (flying.isEmpty() || flying.peek().index != index) {
      return false;
    }
    Proposal done = flying.poll();
    end(done, result);
    return done.result != null;
  }

  private void end(Proposal proposal, Object result) {
    count(-proposal.body.length);
    if (proposal.result == null) {
      return;
    }
    if (result instanceof RuntimeException failure) {
      proposal.result.completeExceptionally(failure);
    } else {
      proposal.result.complete(result);
    }
  }

  /** Forgets everything. */
  void fail(RuntimeException cause) {
    cut();
    flying.addAll(ready);
    ready.clear();
    while (!flying.isEmpty()) {
      end(flying.poll(), cause);
    }
  }
}
