package io.natrium.shared.raft;

import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.RecordLog;
import java.util.Iterator;
import java.util.List;

/**
 * The durable state of a member: term, vote, entries, and how far they are applied. It changes by
 * the records of {@link GroupJournal}, in a running server and in a recovery alike. Owner: the
 * shard.
 */
final class GroupLog {

  private final Group group;
  private final StoredEntries stored;
  private final RecentEntries recent;
  private final History history = new History();

  private int term;
  private String vote = "";
  private long committed;
  private LogPosition applied;

  /** The members at the last applied entry. */
  private Members members;

  /** Whether the state lacks something of the applied entries. */
  private boolean isPartial;

  /** Whether the member has only the first pieces of a snapshot, so it may lack nearly all. */
  private boolean isUnfinished;

  /**
   * The end of the longest log that this member may have confirmed to a leader and has dropped
   * since. It votes as if it still had that log.
   */
  private LogPosition promise = LogPosition.NONE;

  /** Why the promise is unknown. */
  private Doubt doubt = Doubt.NONE;

  GroupLog(Group group, RecordLog journal) {
    this.group = group;
    stored = new StoredEntries(journal, group.number());
    recent = new RecentEntries(group.host(), group.number());
  }

  /**
   * Begins a log without entries.
   *
   * @param hasState whether the state has content from before the group; it then counts as further
   *     than an empty one
   */
  void begin(GroupSpec spec, boolean hasState) {
    applied = new LogPosition(0, hasState ? 2 : 1);
    members = Members.of(spec.peers());
    if (!spec.isFounder()) {
      forgot(Doubt.EMPTY);
    }
    reload();
  }

  void write(Packed to) {
    to.put(term);
    to.putText(vote);
    applied.write(to);
    members.write(to);
    to.putFlag(isPartial);
    promise.write(to);
    stored.write(to);
    to.putFlag(isUnfinished);
    writeHistory(to);
  }

  void writeHistory(Packed to) {
    history.write(to);
    to.put(doubt.ordinal());
  }

  void read(Packed from) {
    vote((int) from.get(), from.getText());
    applied = LogPosition.read(from);
    members = Members.read(from);
    isPartial = from.getFlag();
    promise = LogPosition.read(from);
    stored.read(from);
    isUnfinished = from.getFlag();
    committed = applied.index();
    doubt = promise.equals(LogPosition.UNKNOWN) ? Doubt.DAMAGED : Doubt.NONE;
    readHistory(from);
  }

  void readHistory(Packed from) {
    history.read(from);
    Doubt noted = Doubt.read(from);
    if (noted != Doubt.NONE) {
      forgot(noted);
    }
  }

  History history() {
    return history;
  }

  Doubt doubt() {
    return doubt;
  }

  int term() {
    return term;
  }

  /** The peer that this member has voted for in the term, empty for none. */
  String vote() {
    return vote;
  }

  void vote(int newTerm, String peer) {
    if (newTerm > term || newTerm == term && !peer.isEmpty()) {
      term = newTerm;
      vote = peer;
    }
  }

  long committed() {
    return committed;
  }

  LogPosition lastCommitted() {
    return recent.position(committed);
  }

  LogPosition applied() {
    return applied;
  }

  /** The last entry, which may not be in the journal yet. */
  LogPosition last() {
    return recent.last();
  }

  /** The index up to which the log is in the journal. */
  long durable() {
    for (Iterator<Entry> back = stored.queue().descendingIterator(); back.hasNext(); ) {
      Entry entry = back.next();
      if (!entry.isTruncated) {
        return entry.index();
      }
    }
    return applied.index();
  }

  Members members() {
    return members;
  }

  StoredEntries stored() {
    return stored;
  }

  RecentEntries recent() {
    return recent;
  }

  LogPosition promise() {
    return history.isDiverged() ? LogPosition.UNKNOWN : promise;
  }

  /** What a log must reach to have all that this member knows or suspects to be committed. */
  LogPosition required() {
    return promise().max(last()).max(history.marks().highest());
  }

  /**
   * The first index, from the committed one on, that another history lacks; else the one behind the
   * log.
   */
  long firstNotIn(Lineage other) {
    long index = committed;
    while (index <= last().index() && other.includes(recent.position(index), history.lineage())) {
      index++;
    }
    return index;
  }

  /** Notes on the leader that a member has stored the log up to an index. */
  void mark(String peer, int store, long index) {
    long marked = Math.min(index, committed);
    // A member in memory returns empty, never old.
    if (marked > history.marks().of(peer).position().index() && !group.state().isInMemory()) {
      history.marks(history.marks().raise(peer, store, history.lineage().position(marked)));
    }
  }

  void checkInvariants() {
    if (applied.index() > committed
        || committed > last().index()
        || !last().reaches(applied)
        || last().term() > term) {
      throw new InvariantException(
          "in term %d the log ends at %s, has committed entry %d and has applied %s"
              .formatted(term, last(), committed, applied));
    }
  }

  /** Checks an entry that is about to replace those from its index on. */
  void checkNext(LogPosition entry) {
    if (entry.index() <= committed
        || entry.index() > last().index() + 1
        || entry.term() > term
        || entry.term() < recent.position(entry.index() - 1).term()
        || !history.lineage().includes(entry, Lineage.UNKNOWN)) {
      throw new InvariantException(
          "%s does not fit a log in term %d that ends at %s and has committed entry %d"
              .formatted(entry, term, last(), committed));
    }
  }

  /** Checks a term and a vote that are about to be stored. */
  void checkVote(int newTerm, String peer) {
    if (newTerm < term
        || newTerm == term && !vote.isEmpty() && !peer.isEmpty() && !peer.equals(vote)) {
      throw new InvariantException("a vote in term " + newTerm + " follows one in term " + term);
    }
  }

  boolean isPartial() {
    return isPartial || history.isDiverged();
  }

  /** The state lacks something of the applied entries. */
  void damaged() {
    isPartial = true;
  }

  boolean isUnfinished() {
    return isUnfinished;
  }

  /** Whether the member has its whole state and all that it has ever confirmed. */
  boolean canLead() {
    return !isPartial() && last().reaches(promise);
  }

  /** Entries or votes of the member are missing. */
  void forgot(Doubt why) {
    doubt = why;
    isPartial = true;
    promise = LogPosition.UNKNOWN;
  }

  /** Damage has taken records behind the last one, and any of them may have been the member's. */
  void lost() {
    forgot(Doubt.DAMAGED);
    stored.queue().forEach(entry -> entry.isDoubtful = true);
  }

  /** Applies the entries up to a committed index, as far as they are in the journal. */
  void commit(long index) {
    committed = Math.max(committed, index);
    long before = applied.index();
    while (isApplicable(stored.queue().peek())) {
      apply(stored.queue().poll());
    }
    if (applied.index() != before) {
      group.state().applied();
    }
  }

  private boolean isApplicable(Entry entry) {
    return entry != null && entry.index() <= committed && !entry.isTruncated && !entry.isDoubtful;
  }

  private void apply(Entry entry) {
    Object result = null;
    for (Records.Cursor at = new Records.Cursor(entry.body, group.number()); at.next(); ) {
      try {
        result = group.state().apply(entry.index(), at.record(), entry.places[at.ordinal()]);
      } catch (RuntimeException e) {
        throw new ApplyError("entry " + entry.index() + " of group " + group.name(), e);
      }
    }
    applied = entry.position;
    members = entry.members == null ? members : entry.members;
    entry.places = null;
    entry.isApplied = true;
    group.applied(entry.index(), result);
  }

  /** Drops the log, because a piece of a snapshot follows. */
  void beginPiece(Entry piece, LogPosition newPromise) {
    stored.truncate(0);
    applied = piece.position;
    members = piece.members;
    vote(applied.term(), "");
    promise = newPromise;
    doubt = Doubt.NONE;
    isPartial = true;
    isUnfinished = true;
    reload();
  }

  /** Ends a piece of a snapshot or of a salvage. */
  void endPiece(boolean isComplete) {
    isPartial = !isComplete;
    isUnfinished &= !isComplete;
  }

  /**
   * Makes what this member has the truth.
   *
   * @param forced the members from now on, null if they stay
   */
  void rescue(Members forced) {
    stored.cutAtGap(applied.index());
    isPartial = false;
    isUnfinished = false;
    promise = LogPosition.NONE;
    doubt = Doubt.NONE;
    history.rescued();
    if (forced != null) {
      members = forced;
      stored.queue().forEach(entry -> entry.members = null);
    }
    group.state().acceptLoss();
    reload();
  }

  /** The members after the last stored entry, whether or not that is committed. */
  Members storedMembers() {
    Members latest = members;
    for (Entry entry : stored.queue()) {
      latest = entry.members == null ? latest : entry.members;
    }
    return latest;
  }

  /**
   * Whether this member of a stream's group commits by itself, so that no peer can repair or
   * overrule it.
   */
  boolean isOnlyVoter() {
    return group.number() != ReplicatedLog.META
        && storedMembers().voters().equals(List.of(group.host().self()));
  }

  /** Applies all that the only voter has stored, also behind a gap. */
  void commitStored() {
    stored.queue().forEach(entry -> entry.isDoubtful = false);
    commit(stored.queue().isEmpty() ? 0 : stored.queue().peekLast().index());
  }

  /** Ends a recovery. Damage or an older release may have left the lineage behind the log. */
  void recovered() {
    commit(0);
    reload();
    vote(last().term(), "");
    if (firstNotIn(history.lineage()) <= last().index()) {
      history.lineage(Lineage.UNKNOWN);
      history.marks(Marks.NONE);
    }
  }

  /** Goes on with the entries that are in the journal. */
  void reload() {
    committed = applied.index();
    recent.reset(applied);
    stored.cutAtGap(applied.index());
    for (Entry entry : stored.queue()) {
      entry.isTruncated = false;
      entry.isDoubtful = false;
      recent.add(entry);
    }
  }
}
