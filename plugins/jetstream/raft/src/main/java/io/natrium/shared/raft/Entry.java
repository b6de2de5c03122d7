package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import java.util.List;

/** An entry of a Raft log: records, or a change of the members. Owner: the shard. */
final class Entry {

  /** What an entry takes on the heap beside its body, roughly. */
  private static final int OVERHEAD = 128;

  final LogPosition position;

  /** The members from this entry on, null if they stay. */
  Members members;

  /** The {@link Records}. */
  byte[] body;

  /** For each record its position in the journal if it is a message, else -1. */
  long[] places;

  /** No message of the entry has a lower sequence. */
  long firstSequence;

  /** Whether an entry of another leader takes its place. */
  boolean isTruncated;

  /** Whether damage may have hidden an entry that takes its place. */
  boolean isDoubtful;

  /** Bytes of this entry and of those before it since the server started. */
  long total;

  Entry(LogPosition position, Members members, byte[] body) {
    this.position = position;
    this.members = members;
    this.body = body;
  }

  static Entry read(Packed from) {
    return new Entry(
        LogPosition.read(from),
        from.getFlag() ? Members.read(from) : null,
        Records.checked(from.getBlock()));
  }

  /** Writes the entry with a body, which may be shorter than its own. */
  void write(Packed to, byte[] records) {
    position.write(to);
    to.putFlag(members != null);
    if (members != null) {
      members.write(to);
    }
    to.put(records);
  }

  long index() {
    return position.index();
  }

  long size() {
    return (long) body.length + OVERHEAD;
  }

  static long size(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.size();
    }
    return bytes;
  }

  boolean hasMessages() {
    for (Records.Cursor at = new Records.Cursor(body, 0); at.next(); ) {
      if (at.isMessage()) {
        return true;
      }
    }
    return false;
  }
}
