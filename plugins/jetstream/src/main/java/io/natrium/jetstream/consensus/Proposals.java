package io.natrium.jetstream.consensus;

import io.natrium.jetstream.store.Record;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * What a leader wants to replicate, until it is applied. Records gather while the disk is busy, so
 * one entry carries all that waits. Owner: the shard.
 */
final class Proposals {

  /** Bytes at which an entry ends at the next boundary. */
  private static final int FULL = 512 << 10;

  /** Entries that may be in the log and not applied. */
  private static final int MOST_FLYING = 128;

  private static final class Proposal {
    final byte[] body;

    /** Null if nobody waits. */
    final CompletableFuture<Object> result;

    long index;

    Proposal(byte[] body, CompletableFuture<Object> result) {
      this.body = body;
      this.result = result;
    }
  }

  private final Group group;
  private final Records open = new Records();
  private final ArrayDeque<Proposal> ready = new ArrayDeque<>();
  private final ArrayDeque<Proposal> flying = new ArrayDeque<>();

  Proposals(Group group) {
    this.group = group;
  }

  void add(Record record) {
    int before = open.size();
    open.add(record);
    group.host().propose(open.size() - before);
  }

  /** Adds an entry of its own, behind the records that were added. */
  void add(byte[] body, CompletableFuture<Object> result) {
    cut();
    ready.add(new Proposal(body, result));
    group.host().propose(body.length);
  }

  /** The records until now need not be in one entry with the next ones. */
  void boundary() {
    if (open.size() >= FULL) {
      cut();
    }
  }

  private void cut() {
    if (open.size() > 0) {
      ready.add(new Proposal(open.take(), null));
    }
  }

  boolean isEmpty() {
    return open.size() == 0 && ready.isEmpty() && flying.isEmpty();
  }

  /** Appends what waits to the log. */
  void append() {
    boundary();
    if (group.journal().isSettled() && flying.size() < MOST_FLYING) {
      cut();
    }
    while (!ready.isEmpty()
        && flying.size() < MOST_FLYING
        && group.engine().propose(ready.peek().body)) {
      ready.peek().index = group.log().last().index();
      flying.add(ready.poll());
    }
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
    group.host().propose(-proposal.body.length);
    if (proposal.result == null) {
      return;
    }
    if (result instanceof RuntimeException failure) {
      proposal.result.completeExceptionally(failure);
    } else {
      proposal.result.complete(result);
    }
  }

  void trim() {
    open.trim();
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
