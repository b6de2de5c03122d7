package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a member's log to the journal of its shard, and takes the records when the journal has
 * stored them. An entry is a head record and then its records as a single server would write them.
 * So a message is written once, and the stream later takes it where it lies. The sequence of each
 * record of the group is the committed index at that time. Its time is a serial number, so a
 * recovery knows whether damage has taken a record of this group. Owner: the shard.
 */
final class GroupJournal {

  /** The version of these records. A server does not start on a later one. */
  static final int VERSION = 1;

  /** A quiet group goes on beside one that has outrun the sealing; a resend takes round trips. */
  private static final long THROTTLED_BYTES = 8 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(GroupJournal.class);

  /** What a record of a group says. The order is part of the file format: add at the end. */
  enum Kind {
    /** The whole {@link GroupLog}, when the member is created and in checkpoints. */
    STATE,
    /** Term and vote. */
    VOTE,
    /** The head of an entry, which replaces the entries from its index on. */
    ENTRY,
    /** The head of a piece of a snapshot. */
    PIECE,
    /** The committed index, and a {@link Note}. */
    COMMIT,
    /** See {@link GroupLog#rescue}. */
    RESCUE,
    /** The member of the meta group is deleted. */
    END,
    /** The head of parts of the state that a {@link Salvage} has brought. */
    SALVAGE;

    private static final Kind[] ALL = values();

    static Kind read(Packed from) {
      long version = from.get();
      if (version > VERSION) {
        throw new UncheckedIOException(
            new IOException(
                "The store has Raft groups of version "
                    + version
                    + ", and this server reads version "
                    + VERSION
                    + ". Start the release that wrote the store"));
      }
      return ALL[from.getCount(ALL.length - 1)];
    }
  }

  /**
   * What follows in a {@link Kind#COMMIT}, where 0.4.0 and earlier skip it. The order is part of
   * the file format.
   */
  private enum Note {
    NONE,
    /** The whole {@link History}, and the member's {@link Doubt}. */
    HISTORY,
    MARKS,
    /** The log ends before an index. */
    CUT;

    private static final Note[] ALL = values();
  }

  private final Group group;
  private final GroupLog log;
  private final RecordLog journal;
  private final Packed packed = new Packed();
  private final Record head = new Record();

  /** Entries that are written and not stored yet. */
  private final ArrayDeque<Entry> flying = new ArrayDeque<>();

  /** Of the entries in a row that were written while the journal was throttled. */
  private long throttledBytes;

  private long written;
  private long landed;
  private long voteTicket;
  private long marksTicket;
  private long noted;
  private boolean isFounded;

  /** Whether the recovery has met damage since the last record of the group. */
  private boolean isSuspect;

  /** Whether the recovery has passed damage, be it in the records of this group or not. */
  private boolean hasMetDamage;

  /** Whether the recovery has missed records of the group that no snapshot has made up for. */
  private boolean hasMissed;

  /** The entry or piece whose records come now, null between them. */
  private Arrival arrival;

  /** The records behind a head. */
  private static final class Arrival {
    /** Null for a piece. */
    Entry entry;

    /** Rebuilds the body in a recovery, else null. */
    Records body;

    int expected;
    int count;
    long lastSequence;
    long lastTime;
    boolean isBroken;
    boolean hasFailed;

    /** Behind damage, records of a later entry may follow whose head is lost. */
    boolean has(Record record) {
      return !isBroken
          || record.type() == RecordType.MESSAGE
              && record.sequence() <= lastSequence
              && record.time() <= lastTime;
    }
  }

  GroupJournal(Group group, GroupLog log, RecordLog journal) {
    this.group = group;
    this.log = log;
    this.journal = journal;
  }

  /** Stands for all that was written until now. */
  long ticket() {
    return written;
  }

  boolean isStored(long ticket) {
    return landed >= Math.min(ticket, written);
  }

  boolean isSettled() {
    return isStored(written);
  }

  boolean isVoteStored() {
    return isStored(voteTicket);
  }

  /** The recovery lacks records of an entry or of a checkpoint. */
  void missed() {
    hasMissed = true;
    log.forgot(Doubt.DAMAGED);
  }

  /** Whether the journal has the member. */
  boolean isFounded() {
    return isFounded;
  }

  /**
   * Whether a follower may write entries or a piece now. A slow disk would fill the heap. A full
   * one would reject a message together with the records of all other groups.
   */
  boolean hasRoomFor(List<Entry> entries) {
    return entries.isEmpty()
        || journal.waiting() < group.host().limits().backlog()
            && (!journal.isThrottled() || throttledBytes + Entry.size(entries) <= THROTTLED_BYTES)
            && (takesMessages() || entries.stream().noneMatch(Entry::hasMessages));
  }

  /** False while the disk or the heap is full. */
  boolean takesMessages() {
    return !journal.isFull() && group.state().hasRoom();
  }

  /** Whether the disk has to do some work before it takes more. */
  boolean isBehind() {
    return journal.waiting() >= group.host().limits().backlog() || journal.isThrottled();
  }

  private Packed begin(Kind kind) {
    packed.clear();
    packed.put(VERSION);
    packed.put(kind.ordinal());
    return packed;
  }

  private Packed begin(Note note) {
    begin(Kind.COMMIT).put(note.ordinal());
    return packed;
  }

  private void add() {
    noted = log.committed();
    journal.add(packed.asPayload(head.set(RecordType.GROUP, group.number(), noted, ++written)));
  }

  /** Writes a new member; twice, because its later records are useless without this one. */
  void writeState() {
    packState();
    add();
    add();
  }

  void checkpoint(Consumer<Record> to) {
    if (isFounded) {
      packState();
      to.accept(packed.asPayload(head.set(RecordType.GROUP, group.number(), 0, landed)));
    }
  }

  private void packState() {
    begin(Kind.STATE).putText(group.name());
    log.write(packed);
  }

  void writeVote(int term, String peer) {
    log.checkVote(term, peer);
    log.vote(term, peer);
    begin(Kind.VOTE).put(term);
    packed.putText(peer);
    add();
    voteTicket = written;
  }

  void writeEntry(Entry entry) {
    log.checkNext(entry.position);
    writeHistory();
    throttledBytes = journal.isThrottled() ? throttledBytes + entry.size() : 0;
    log.recent().add(entry);
    flying.add(entry);
    entry.write(begin(Kind.ENTRY), Body.EMPTY);
    addWith(entry.body);
  }

  void writePiece(Entry piece, LogPosition promise) {
    writeHistory();
    writeVote(log.term(), log.vote()); // damage may have taken the former record
    piece.write(begin(Kind.PIECE), Body.EMPTY);
    promise.write(packed);
    addWith(piece.body);
  }

  void writeSalvage(Body parts) {
    begin(Kind.SALVAGE);
    addWith(parts);
  }

  private void addWith(Body body) {
    long lastSequence = 0;
    long lastTime = 0;
    Records.Cursor at = new Records.Cursor(body, group.number());
    while (at.next()) {
      if (at.isMessage()) {
        lastSequence = at.record().sequence();
        lastTime = at.record().time();
      }
    }
    packed.put(at.ordinal() + 1L);
    packed.put(lastSequence);
    packed.put(lastTime);
    add();
    for (at = new Records.Cursor(body, group.number()); at.next(); ) {
      group.state().prepare(at.record());
      journal.add(at.record());
    }
  }

  /** Writes the committed index unless a record has it, so that a restart applies as much. */
  void writeCommitted() {
    if (isFounded && log.committed() > noted) {
      begin(Kind.COMMIT);
      add();
    }
  }

  /** Writes a doubt or a divergence that has just been found. */
  void writeFindings() {
    if (log.history().unwritten() == History.Unwritten.ALL_URGENTLY) {
      writeHistory();
    }
  }

  /** Writes the marks if they have changed, unless the disk is slow or full. */
  void writeMarks() {
    if (isStored(marksTicket) && !journal.isFull()) {
      writeHistory();
      marksTicket = written;
    }
  }

  /** Writes what the journal lacks of the history. */
  void writeHistory() {
    History history = log.history();
    if (history.unwritten() == History.Unwritten.NOTHING) {
      return;
    }
    if (history.unwritten() == History.Unwritten.MARKS) {
      history.marks().write(begin(Note.MARKS));
    } else {
      log.writeHistory(begin(Note.HISTORY));
    }
    add();
    history.written();
  }

  /** Drops the entries from an index on. The member must have no engine until that is stored. */
  void writeCut(long index) {
    begin(Note.CUT).put(index);
    add();
  }

  void writeRescue(Members forced) {
    writeHistory();
    begin(Kind.RESCUE).putFlag(forced != null);
    if (forced != null) {
      forced.write(packed);
    }
    add();
  }

  void writeEnd() {
    begin(Kind.END);
    add();
  }

  /** Takes a stored record of the group. */
  void take(Kind kind, Record record, Packed from) {
    endArrival();
    if (isFounded && record.time() != landed + 1) {
      hasMissed = true;
      log.lost();
      keepIfAlone();
    }
    isSuspect = false;
    landed = record.time();
    if (kind == Kind.ENTRY) {
      beginEntry(from);
    }
    log.commit(record.sequence());
    switch (kind) {
      case STATE -> isFounded = true;
      case VOTE -> log.vote((int) from.get(), from.getText());
      case PIECE -> {
        log.beginPiece(Entry.read(from), LogPosition.read(from));
        expect(from);
      }
      case COMMIT -> takeNote(from);
      case SALVAGE -> expect(from);
      case RESCUE -> {
        log.rescue(from.getFlag() ? Members.read(from) : null);
        if (hasMissed) { // the damage may be younger than the rescue
          log.forgot(Doubt.DAMAGED);
        }
      }
      default -> {}
    }
    if (arrival != null && arrival.expected == 0) {
      endArrival();
    }
  }

  private void takeNote(Packed from) {
    Note note = Note.ALL[from.getCount(Note.ALL.length - 1)];
    // A running member may have changed its history again.
    boolean isRecovering = group.is(MemberState.NEW);
    if (note == Note.CUT) {
      log.stored().truncate(from.get());
      if (!isRecovering) {
        log.reload();
      }
    } else if (note == Note.HISTORY && isRecovering) {
      log.readHistory(from);
    } else if (note == Note.MARKS && isRecovering) {
      log.history().readMarks(from);
    }
  }

  private void beginEntry(Packed from) {
    Entry entry = Entry.read(from);
    log.vote(entry.position.term(), "");
    log.stored().settleDoubts(entry.position.term());
    log.stored().truncate(entry.index());

    expect(from);
    arrival.body = flying.isEmpty() ? new Records() : null;
    arrival.entry = flying.isEmpty() ? entry : flying.poll();
    arrival.entry.places = new long[arrival.expected];
    Arrays.fill(arrival.entry.places, -1);
    arrival.entry.firstSequence = Long.MAX_VALUE;
  }

  private void expect(Packed from) {
    arrival = new Arrival();
    arrival.expected = (int) from.get();
    arrival.lastSequence = from.get();
    arrival.lastTime = from.get();
  }

  /** Takes a stored record of an entry or a piece. */
  void take(Record record, long position) {
    boolean isMessage = record.type() == RecordType.MESSAGE;
    Arrival to = arrival;
    if (to == null || !to.has(record)) { // damage has taken its head
      if (hasMetDamage && log.isOnlyVoter()) {
        endArrival();
        log.commitStored();
        group.state().apply(log.committed(), record, position);
      } else if (isMessage) {
        journal.release(position);
      }
      return;
    }
    if (to.entry == null) {
      install(record, position);
    } else if (isMessage) {
      to.entry.places[to.count] = position;
      to.entry.firstSequence = Math.min(to.entry.firstSequence, record.sequence());
    }
    if (to.body != null) {
      to.body.add(record);
    }
    if (++to.count == to.expected) {
      endArrival();
    }
  }

  /** A record that fails must not keep the journal from giving the other streams theirs. */
  private void install(Record record, long position) {
    try {
      group.state().install(record, position);
    } catch (RuntimeException e) {
      LOG.error("Group {} cannot install a snapshot: {}", group.name(), e.toString());
      arrival.hasFailed = true;
      group.pause();
    }
  }

  /** Ends the entry or piece whose records came last. */
  void endArrival() {
    Arrival ended = arrival;
    if (ended == null) {
      return;
    }
    arrival = null;
    if (ended.entry == null) {
      log.endPiece(group.state().installed() && !ended.isBroken && !ended.hasFailed);
      hasMissed &= log.isPartial();
    } else {
      ended.entry.body = ended.body == null ? ended.entry.body : ended.body.take();

      log.stored().queue().add(ended.entry);
    }
    if (ended.count < ended.expected) {
      missed();
    }
  }

  /** The journal has given all that it has. */
  void recovered() {
    endArrival();
    if (isSuspect) {
      log.lost();
      landed++; // the next recovery must see a gap here too
    }
    keepIfAlone();
    written = landed;
    hasMissed = false;
    hasMetDamage = false;
    log.recovered();
  }

  /** Other members drop what lies next to damage, and fetch it again. */
  private void keepIfAlone() {
    if (hasMetDamage && log.isOnlyVoter()) {
      log.commitStored();
    }
  }

  /** Damage has taken records of unknown streams at this point of the recovery. */
  void lost() {
    isSuspect = true;
    hasMetDamage = true;
    if (arrival != null) {
      arrival.isBroken = true;
    }
  }

  /** The journal has stored nothing of what was in flight. */
  void rejected() {
    flying.clear();
    written = landed;
    log.history().changed(History.Unwritten.ALL);
    log.reload();
  }
}
