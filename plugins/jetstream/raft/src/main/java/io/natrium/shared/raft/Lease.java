package io.natrium.shared.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * How far a leader can count on its majority. The lease counts from the sending of the last message
 * that a majority has answered, so it lapses on a full link, and reads then wait. The leader steps
 * down only when it has heard nothing from a majority for as long. Owner: the shard.
 */
@NullMarked
final class Lease {

  private final GroupHost host;
  private final long electedAt;
  private final List<Runnable> waiting = new ArrayList<>(0);
  private long end;
  private long silenceEnd;

  Lease(GroupHost host) {
    this.host = host;
    electedAt = host.now();
  }

  /** Until then the followers elect nobody else. */
  long end() {
    return end;
  }

  /** When the leader has to step down unless it hears more. */
  long silenceEnd() {
    return silenceEnd;
  }

  /** Takes the times that a majority has reached. */
  void renew(long confirmedAt, long heardAt) {
    long length = host.timeout() - host.heartbeat() / 2;
    end = Math.max(electedAt, confirmedAt) + length;
    silenceEnd = Math.max(electedAt, heardAt) + length;
  }

  void await(Runnable task) {
    waiting.add(task);
  }

  /** Runs the tasks that wait. */
  void release() {
    if (!waiting.isEmpty()) {
      List<Runnable> tasks = List.copyOf(waiting);
      waiting.clear();
      tasks.forEach(Runnable::run);
    }
  }
}
