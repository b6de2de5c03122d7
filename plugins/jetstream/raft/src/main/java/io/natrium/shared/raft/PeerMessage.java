package io.natrium.shared.raft;

import java.util.List;

/** What the members of a group send to each other. {@link WireFormat} has the bytes. */
sealed interface PeerMessage {

  /** The sender's term; in a pre-vote the term that it asks for. */
  int term();

  /** The bytes that count against the window of a {@link Link}. */
  default long bulk() {
    return 0;
  }

  /**
   * Entries from the leader; without entries a heartbeat.
   *
   * @param previous the entry before the first one
   * @param isOldest whether the leader has no earlier entries to offer
   * @param everywhere index up to which every member has stored the log
   * @param stamp the leader's time, which the answer repeats
   */
  record Append(
      int term,
      LogPosition previous,
      boolean isOldest,
      long committed,
      long everywhere,
      long stamp,
      List<Entry> entries)
      implements PeerMessage {
    @Override
    public long bulk() {
      return Entry.size(entries);
    }
  }

  /** The answer to {@link Append}. */
  record Appended(int term, Outcome outcome, long index, long stamp) implements PeerMessage {}

  /** What became of an {@link Append}. The order is part of the wire format. */
  enum Outcome {
    /** The log is on stable storage up to the index. */
    STORED,
    /** The previous entry is not there; the leader should try the one at the index. */
    MISMATCH,
    /** The follower waits for its disk. A later answer says what it has stored. */
    BUSY,
    /** The follower fetches a snapshot and takes no entries. */
    CATCHING_UP,
    /** As {@link #STORED}, and the disk of the follower is nearly full. */
    STORED_LOW_ON_SPACE
  }

  /**
   * A message of an election.
   *
   * @param last the end of the sender's log; none in an answer
   * @param flag in an answer whether the vote is granted. In a request whether a member that has a
   *     leader must refuse it
   */
  record Ballot(int term, Step step, LogPosition last, boolean flag) implements PeerMessage {

    boolean isRequest() {
      return step == Step.PRE_VOTE || step == Step.VOTE;
    }
  }

  /** The steps of an election. The order is part of the wire format. */
  enum Step {
    PRE_VOTE,
    PRE_VOTE_ANSWER,
    VOTE,
    VOTE_ANSWER,
    /** The leader asks a follower to begin an election. */
    TAKE_OVER
  }

  /**
   * What a member without a leader has.
   *
   * @param stamp the sender's time if it wants an answer, else 0
   * @param echo the stamp that it answers, else 0
   */
  record Probe(
      int term,
      Condition condition,
      long committed,
      LogPosition last,
      Members members,
      long stamp,
      long echo)
      implements PeerMessage {
    boolean canLead() {
      return condition == Condition.INTACT;
    }

    boolean hasWholeLog() {
      return canLead() || condition == Condition.REPAIRABLE;
    }
  }

  /** How much of its state a member has. The order is part of the wire format. */
  enum Condition {
    /** It lacks records and does not know which. */
    FORGETFUL(1),
    INTACT(3),
    /** It has only the first pieces of a snapshot, though with the position of the whole. */
    UNFINISHED(0),
    /** It has its whole log, and lacks messages that others can supply. */
    REPAIRABLE(2);

    /** Of two members with equal logs, the one with the higher rank has more. */
    final int rank;

    Condition(int rank) {
      this.rank = rank;
    }
  }

  /**
   * Asks the leader for the next piece of a snapshot.
   *
   * @param committed the snapshot must include this index
   * @param wish from {@link ReplicatedState#wish}
   */
  record Fetch(int term, long id, long committed, byte[] wish) implements PeerMessage {}

  /**
   * The answer to {@link Fetch}.
   *
   * @param last the end of the leader's log
   * @param content the records, with the leader's last applied position and its members there
   */
  record Piece(int term, long id, LogPosition last, Entry content) implements PeerMessage {
    @Override
    public long bulk() {
      return term == Salvage.TERM ? 0 : content.size(); // a salvage has no leader to send probes
    }
  }

  /**
   * A part of a large message; without bytes it only asks for a receipt. See {@link Slices}.
   *
   * @param stamp the sender's time, which the receipt repeats
   */
  record Slice(int term, long id, long stamp, int total, int offset, byte[] bytes)
      implements PeerMessage {
    @Override
    public long bulk() {
      return bytes.length;
    }
  }

  /** The answer to {@link Slice}, with the offset that is wanted next, or the total for none. */
  record Receipt(int term, long id, long stamp, int next) implements PeerMessage {}

  /** What the state of a leader that hands over sends to that of its successor. */
  record Relayed(int term, byte[] body) implements PeerMessage {}
}
