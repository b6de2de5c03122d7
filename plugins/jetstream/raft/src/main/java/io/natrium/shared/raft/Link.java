package io.natrium.shared.raft;

import io.natrium.shared.flow.LinkWindow;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The way from a shard to one peer. Entries, pieces and slices of all groups share its window, and
 * groups that have to wait send one message each in turn. The probes are heartbeats and slices,
 * which a peer answers without waiting for its disk. Owner: the shard.
 */
@NullMarked
final class Link {

  private static final long INITIAL_WINDOW = 128 << 10;

  /** A message up to this size need not wait for its turn if its group has nothing in flight. */
  private static final long SMALL = 4 << 10;

  /** Pieces and slices are this part of the window, but no smaller than {@link #MIN_PART}. */
  private static final int PARTS = 4;

  private static final int MIN_PART = 16 << 10;

  private final GroupHost host;
  private final LinkWindow window;
  private final Set<Group> waiting = new LinkedHashSet<>();
  private @Nullable Group inTurn;
  private long stamp;

  Link(GroupHost host) {
    this.host = host;
    // A short heartbeat must not make each pause of a busy server look like a full link.
    long longestQueue = Math.max(host.heartbeat(), LocalPeer.HEARTBEAT.toNanos());
    window = new LinkWindow(LinkWindow.STEP, INITIAL_WINDOW, host.limits().window(), longestQueue);
  }

  /** The time for a message, which its answer repeats. No two messages get the same. */
  long stamp() {
    stamp = Math.max(stamp + 1, host.now());
    return stamp;
  }

  /** Whether a group may send a message now. If not, it runs again when it is its turn. */
  boolean admits(Group group) {
    if (window.isOpen() && (waiting.isEmpty() || group == inTurn)) {
      inTurn = null;
      return true;
    }
    waiting.add(group);
    return false;
  }

  /** Whether a quiet group may send so many bytes ahead of the busy ones. */
  boolean letsPass(long bytes) {
    return bytes <= SMALL && window.inFlight() < 2 * window.size() + INITIAL_WINDOW;
  }

  /** Whether a message would keep all others from the peer for over a heartbeat. */
  boolean isBlockedBy(long bytes) {
    return bytes > INITIAL_WINDOW && bytes > window.carriedIn(host.heartbeat());
  }

  /** The bytes that may be in flight. */
  long window() {
    return window.size();
  }

  /** The size for the parts of a long transfer. */
  int part(int max) {
    return (int) Math.min(max, Math.max(MIN_PART, window.size() / PARTS));
  }

  /** The size for a transfer that waits for an answer after each part. */
  int whole(int max) {
    return (int) Math.min(max, Math.max(MIN_PART, window.size()));
  }

  void sent(long bytes) {
    window.sent(bytes, host.now());
  }

  boolean wantsProbe() {
    return window.wantsProbe();
  }

  void probed(long sentAt) {
    window.probed(sentAt, host.now());
  }

  void answered(long sentAt) {
    if (sentAt <= stamp) { // else it answers the former process
      window.answered(sentAt, host.now());
      if (!waiting.isEmpty() && window.isOpen()) {
        host.opened(this);
      }
    }
  }

  /** Runs the waiting groups for as long as the window is open. */
  void giveTurns(Consumer<Group> run) {
    while (!waiting.isEmpty() && window.isOpen()) {
      Iterator<Group> first = waiting.iterator();
      inTurn = first.next();
      first.remove();
      run.accept(inTurn);
      inTurn = null;
    }
  }

  void forget(Group group) {
    waiting.remove(group);
  }
}
