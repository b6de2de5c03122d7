package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import java.util.List;
import java.util.function.IntFunction;

/** An entry of a Raft log: records, or a change of the members. Owner: the shard. */
final class Entry {

  /** What an entry takes on the heap beside its body, roughly. */
  private static final int OVERHEAD = 128;

  final LogPosition position;

  /** The members from this entry on, null if they stay. */
  Members members;

  Body body;

  /** For each record its position in the journal if it is a message, else -1. */
  long[] places;

  /** No message of the entry has a lower sequence. */
  long firstSequence;

  /** Whether an entry of another leader takes its place. */
  boolean isTruncated;

  /** Whether damage may have hidden an entry that takes its place. */
  boolean isDoubtful;

  /** Whether the state has taken its records, so that only a follower can still need them. */
  boolean isApplied;

  /** Bytes of this entry and of those before it since the server started. */
  long total;

  Entry(LogPosition position, Members members, Body body) {
    this.position = position;
    this.members = members;
    this.body = body;
  }

  static Entry read(Packed from) {
    return read(from, byte[]::new);
  }

  /** Reads an entry into an array of at least the length that it asks for. */
  static Entry read(Packed from, IntFunction<byte[]> arrays) {
    return new Entry(
        LogPosition.read(from),
        from.getFlag() ? Members.read(from) : null,
        Body.read(from, arrays));
  }

  /** Writes the entry with a body, which may be shorter than its own. */
  void write(Packed to, Body records) {
    position.write(to);
    to.putFlag(members != null);
    if (members != null) {
      members.write(to);
    }
    records.write(to);
  }

  long index() {
    return position.index();
  }

  long size() {
    return (long) body.length + OVERHEAD;
  }

  /** Bytes of heap, which may be a seventh more than its size. */
  long heap() {
    return (long) body.bytes.length + OVERHEAD;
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
