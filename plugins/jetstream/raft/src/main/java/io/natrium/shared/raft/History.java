package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import org.jspecify.annotations.NullMarked;

/**
 * What a member stores beside its log to notice that a disk has forgotten something. A change takes
 * effect at once, and {@link GroupJournal} writes it before the next entry. Owner: the shard.
 */
@NullMarked
final class History {
  /** The store id of a member that has none yet. */
  static final int NO_STORE = 0;

  /** What the journal lacks. */
  enum Unwritten {
    NOTHING,
    MARKS,
    /** It may wait for the next entry or heartbeat. */
    ALL,
    /** A finding, which must not wait. */
    ALL_URGENTLY
  }

  private Lineage lineage = Lineage.UNKNOWN;
  private Marks marks = Marks.NONE;
  private int store = NO_STORE;
  private String divergence = "";
  private Unwritten unwritten = Unwritten.NOTHING;

  void write(Packed to) {
    lineage.write(to);
    marks.write(to);
    to.put(store);
    to.putText(divergence);
  }

  void read(Packed from) {
    lineage = Lineage.read(from);
    readMarks(from);
    store = from.getCount(Integer.MAX_VALUE);
    divergence = from.getText();
  }

  void readMarks(Packed from) {
    marks = Marks.read(from);
  }

  /** True of every entry of the log. It may go on beyond the last one. */
  Lineage lineage() {
    return lineage;
  }

  void lineage(Lineage next) {
    if (!next.equals(lineage)) {
      lineage = next;
      changed(Unwritten.ALL);
    }
  }

  Marks marks() {
    return marks;
  }

  void marks(Marks next) {
    if (next != marks && !next.equals(marks)) {
      marks = next;
      changed(Unwritten.MARKS);
    }
  }

  /** Identifies this copy of the member. It takes a new id when it goes on after a loss. */
  int store() {
    return store;
  }

  void store(int id) {
    store = id;
    changed(Unwritten.ALL);
  }

  boolean isDiverged() {
    return !divergence.isEmpty();
  }

  /** How the member differs from the others, empty if it is not known to. */
  String divergence() {
    return divergence;
  }

  void diverged(String reason) {
    divergence = reason;
    changed(Unwritten.ALL_URGENTLY);
  }

  /** What the member has is the truth now, whatever others have confirmed. */
  void rescued() {
    divergence = "";
    marks = Marks.NONE;
  }

  Unwritten unwritten() {
    return unwritten;
  }

  void changed(Unwritten part) {
    unwritten = part.compareTo(unwritten) > 0 ? part : unwritten;
  }

  void written() {
    unwritten = Unwritten.NOTHING;
  }
}
