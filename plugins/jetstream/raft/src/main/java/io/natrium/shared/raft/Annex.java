package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Further fields of a {@link PeerMessage}. A later release may add kinds, and fields at the end.
 */
@NullMarked
sealed interface Annex {
  void write(Packed to);

  /** Returns null for a kind of a later release. */
  static @Nullable Annex read(Packed from) {
    return switch (from.getCount(Integer.MAX_VALUE)) {
      case OfLeader.KIND ->
          new OfLeader(
              from.getCount(Integer.MAX_VALUE),
              from.getFlag() ? Lineage.read(from) : null,
              from.getFlag() ? Marks.read(from) : null,
              from.getFlag());
      case OfFollower.KIND ->
          new OfFollower(
              from.getCount(Integer.MAX_VALUE),
              Need.ALL[from.getCount(Need.ALL.length - 1)],
              from.get(),
              from.getFlag());
      case OfPiece.KIND -> new OfPiece(from.get(), from.get());
      case OfVoter.KIND ->
          new OfVoter(
              LogPosition.read(from),
              LogPosition.read(from),
              Lineage.read(from),
              Marks.read(from),
              from.getFlag());
      default -> null;
    };
  }

  /**
   * Comes with each request to append.
   *
   * @param lineage null once the logs match
   * @param marks null if the follower has been sent them
   * @param grantsTurn whether the follower may replace its diverged replica now
   */
  record OfLeader(int epoch, @Nullable Lineage lineage, @Nullable Marks marks, boolean grantsTurn)
      implements Annex {

    private static final int KIND = 1;

    @Override
    public void write(Packed to) {
      to.put(KIND);
      to.put(epoch);
      to.putFlag(lineage != null);
      if (lineage != null) {
        lineage.write(to);
      }
      to.putFlag(marks != null);
      if (marks != null) {
        marks.write(to);
      }
      to.putFlag(grantsTurn);
    }
  }

  /**
   * Comes with a follower's answers until the logs match, and with fetches.
   *
   * @param room bytes of pieces that it can hold until it stores them
   * @param hasPiece whether the piece of a fetch has arrived, so that the fetch only confirms
   *     others
   */
  record OfFollower(int store, Need need, long room, boolean hasPiece) implements Annex {
    /** Stands for a follower that has not answered yet. */
    static final OfFollower UNKNOWN = new OfFollower(History.NO_STORE, Need.NOTHING, 0, false);

    private static final int KIND = 2;

    @Override
    public void write(Packed to) {
      to.put(KIND);
      to.put(store);
      to.put(need.ordinal());
      to.put(room);
      to.putFlag(hasPiece);
    }
  }

  /**
   * Comes with a piece.
   *
   * @param after the stamp of the piece that it continues; 0 if it answers the follower's own wish
   */
  record OfPiece(long stamp, long after) implements Annex {

    private static final int KIND = 4;

    @Override
    public void write(Packed to) {
      to.put(KIND);
      to.put(stamp);
      to.put(after);
    }
  }

  /** What a follower waits for. The order is part of the wire format. */
  enum Need {
    NOTHING,
    /** It has restarted, and compares its history with the leader's first. */
    LINEAGE,
    /** It has diverged, and its server is not ready to replace it. */
    REPLACEMENT,
    /** It has diverged, and its server asks to replace it. */
    TURN;

    private static final Need[] ALL = values();
  }

  /**
   * Comes with probes and requests for votes.
   *
   * @param required a log must reach this to get the sender's vote in a clean election
   * @param committed the last committed entry that the sender has
   * @param isChosen whether the sender is {@link MemberState#CHOSEN}
   */
  record OfVoter(
      LogPosition required, LogPosition committed, Lineage lineage, Marks marks, boolean isChosen)
      implements Annex {
    private static final int KIND = 3;

    /** Whether this voter's committed entries are part of another history. */
    boolean isPartOf(Lineage other) {
      return other.includes(committed, lineage);
    }

    /** Whether this voter can vouch for a candidate's log. */
    boolean accepts(LogPosition last, Lineage ofCandidate) {
      return last.reaches(required) && isPartOf(ofCandidate);
    }

    @Override
    public void write(Packed to) {
      to.put(KIND);
      required.write(to);
      committed.write(to);
      lineage.write(to);
      marks.write(to);
      to.putFlag(isChosen);
    }
  }
}
