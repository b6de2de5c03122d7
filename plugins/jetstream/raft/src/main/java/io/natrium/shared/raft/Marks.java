package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * For each member, a committed entry that it has confirmed. All members store the leader's marks,
 * so any of them recognizes a server that returns with an old store. Immutable.
 */
@NullMarked
record Marks(Map<String, Mark> byPeer) {
  static final Marks NONE = new Marks(Map.of());

  /** A position, and the {@linkplain History#store store} that has confirmed it. */
  record Mark(int store, LogPosition position) {
    static final Mark NONE = new Mark(History.NO_STORE, LogPosition.NONE);
  }

  static Marks read(Packed from) {
    Map<String, Mark> byPeer = new TreeMap<>();
    for (int left = from.getCount(Members.MOST); left > 0; left--) {
      byPeer.put(
          from.getText(), new Mark(from.getCount(Integer.MAX_VALUE), LogPosition.read(from)));
    }
    return byPeer.isEmpty() ? NONE : new Marks(byPeer);
  }

  void write(Packed to) {
    to.put(byPeer.size());
    byPeer.forEach(
        (peer, mark) -> {
          to.putText(peer);
          to.put(mark.store());
          mark.position().write(to);
        });
  }

  Mark of(String peer) {
    return byPeer.getOrDefault(peer, Mark.NONE);
  }

  /** Every later leader must have this entry. */
  LogPosition highest() {
    return byPeer.values().stream().map(Mark::position).reduce(LogPosition.NONE, LogPosition::max);
  }

  /** Raises the mark of a member; returns this object if the mark is there already. */
  Marks raise(String peer, int store, LogPosition position) {
    if (of(peer).position().reaches(position)) {
      return this;
    }
    Map<String, Mark> raised = new TreeMap<>(byPeer);
    raised.put(peer, new Mark(store, position));
    return new Marks(raised);
  }

  /** Drops the marks of former members; returns this object if there are none. */
  Marks retain(List<String> members) {
    if (members.containsAll(byPeer.keySet())) {
      return this;
    }
    Map<String, Mark> kept = new TreeMap<>(byPeer);
    kept.keySet().retainAll(members);
    return new Marks(kept);
  }
}
