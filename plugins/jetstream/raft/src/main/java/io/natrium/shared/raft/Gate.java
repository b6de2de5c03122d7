package io.natrium.shared.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Holds messages until the journal has stored what was written before them. Owner: the shard. */
@NullMarked
final class Gate {

  /** Later messages are dropped. */
  private static final int MAX_MESSAGES = 4096;

  private record Held(long ticket, String peer, PeerMessage message, @Nullable Annex annex) {}

  private final Group group;
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  Gate(Group group) {
    this.group = group;
  }

  void add(String peer, PeerMessage message, @Nullable Annex annex) {
    if (held.size() < MAX_MESSAGES) {
      held.add(new Held(group.journal().ticket(), peer, message, annex));
    }
  }

  /** Sends the messages that need not wait any more. */
  void run() {
    while (!held.isEmpty() && group.journal().isStored(held.getFirst().ticket())) {
      Held next = held.removeFirst();
      group.send(next.peer(), next.message(), next.annex());
    }
  }

  void clear() {
    held.clear();
  }
}
