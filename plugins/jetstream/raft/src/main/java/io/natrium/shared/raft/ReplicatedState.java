package io.natrium.shared.raft;

import io.natrium.shared.log.Record;
import java.util.List;

/**
 * What a group replicates, as records. The state writes its own checkpoints; the group notes beside
 * them which entries they include. Owner: the shard.
 */
public interface ReplicatedState {

  /**
   * Applies a record of a committed entry.
   *
   * @param index of the entry
   * @param record borrowed for the call
   * @param position where the journal has it, if it is a message
   * @return the result for who proposed it; may be null
   */
  Object apply(long index, Record record, long position);

  /** Whether {@link #apply} might wait for the disk unless {@link #load} has prepared it. */
  default boolean mayNeedDisk() {
    return false;
  }

  /**
   * Prepares a record that a follower is about to commit.
   *
   * @param bytesAhead of the entries that are not applied, including this record's
   * @param whenLoaded runs once if this returns false; the same record comes again then
   * @return true if there is nothing to wait for
   */
  default boolean load(Record record, long bytesAhead, Runnable whenLoaded) {
    return true;
  }

  /** The entries that could be applied are applied. */
  default void applied() {}

  /** Sets how the journal stores a record of an entry. */
  default void prepare(Record record) {}

  /** False if only a newer release can apply the entries. The member then takes no part. */
  default boolean canFollow() {
    return true;
  }

  /** False if only a newer release can serve clients. The member then lets others lead first. */
  default boolean canServe() {
    return true;
  }

  /** This member leads, and all entries of former leaders are applied. It may add records now. */
  default void lead() {}

  /** Adds the records that it has held back, because the leader is about to make an entry. */
  default void flush() {}

  /** The first step of a transfer of leadership: stops taking new work. */
  default void withdraw() {}

  /** The second step of a transfer of leadership: adds its last records. */
  default void finish() {}

  /** The last step of a transfer: a peer is about to be asked to begin an election. */
  default void handOver(String successor) {}

  /** Takes what the leader of a term has sent with {@link Succession#relay}. */
  default void relayed(int term, byte[] body) {}

  /**
   * Whether requests still pass from the former leader to its successor. Until then the transfer is
   * not complete, and the successor changes no members and begins no transfer.
   */
  default boolean isRelaying() {
    return false;
  }

  /** After {@link #finish}: the successor serves or is overdue, so clients may ask again. */
  default void redirect() {}

  /** This member has stopped leading. Records in flight may still come to {@link #apply}. */
  default void follow() {}

  /** The leader or the members have changed, or this member has caught up. */
  default void changed(GroupStatus status) {}

  /** The group has ended, and the state goes on without it. */
  default void dissolved() {}

  /** What an operator calls the state. */
  default String title() {
    return "";
  }

  /** False while the heap has no room for more messages of the leader. */
  default boolean hasRoom() {
    return true;
  }

  /** False if the recovery has found that parts of the state are missing. */
  default boolean isWhole() {
    return true;
  }

  /**
   * Says which parts are missing; empty if that is not known.
   *
   * @param isUnfinished whether the member has only the first pieces of a snapshot
   */
  default byte[] losses(boolean isUnfinished) {
    return new byte[0];
  }

  /** How many parts are missing that {@link #losses} cannot name. */
  default long unlocatedLosses() {
    return 0;
  }

  /** Where the {@link #unlocatedLosses} may be, in the form of {@link #losses}; empty for none. */
  default byte[] gaps() {
    return new byte[0];
  }

  /** Repeats the last failed read of the state, and returns whether it fails again. */
  default boolean isUnreadable() {
    return false;
  }

  /**
   * Begins a piece with those of another member's {@link #losses} that this one has intact, for
   * {@link #install}.
   */
  default PieceSource supply(byte[] losses) {
    return (parts, whenLoaded) -> PieceSource.Outcome.FILLED;
  }

  /** The name of the stream, empty for the meta group. */
  default String streamName() {
    return "";
  }

  /** Whether the state is meant to be gone after a restart. */
  default boolean isInMemory() {
    return false;
  }

  /** The last sequence that the stream has given out. */
  default long lastSequence() {
    return 0;
  }

  /** The first sequences of the messages that the state is known to lack. */
  default List<Long> lostSequences() {
    return List.of();
  }

  /** Goes on without the parts that are missing, because no member can supply them. */
  default void acceptLoss() {}

  /** Says which parts of a snapshot this member needs next. */
  byte[] wish();

  /**
   * Begins the next piece of a snapshot of the applied state, for a member with a wish.
   *
   * @param full bytes at which the piece takes no more parts
   */
  PieceSource serve(byte[] wish, int full);

  /** Takes a record of a piece, which is in the journal. */
  void install(Record record, long position);

  /** Ends a piece; returns true if the state now equals that of the member that served it. */
  boolean installed();

  /** Whether a learner that has caught up becomes a voter without a request to this leader. */
  default boolean mayPromote(String peer) {
    return true;
  }
}
