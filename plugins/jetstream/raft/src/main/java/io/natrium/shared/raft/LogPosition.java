package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;

/** An entry's place in a Raft log. Positions compare as logs do in an election. */
record LogPosition(int term, long index) implements Comparable<LogPosition> {

  static final LogPosition NONE = new LogPosition(0, 0);

  /** Behind every entry: a member that has lost its log may have had any of them. */
  static final LogPosition UNKNOWN = new LogPosition(Integer.MAX_VALUE, 0);

  static LogPosition read(Packed from) {
    return new LogPosition(Math.toIntExact(from.get()), from.get());
  }

  void write(Packed to) {
    to.put(term);
    to.put(index);
  }

  boolean reaches(LogPosition other) {
    return compareTo(other) >= 0;
  }

  LogPosition max(LogPosition other) {
    return reaches(other) ? this : other;
  }

  @Override
  public int compareTo(LogPosition other) {
    return term != other.term
        ? Integer.compare(term, other.term)
        : Long.compare(index, other.index);
  }

  @Override
  public String toString() {
    return "entry " + index + " of term " + term;
  }
}
