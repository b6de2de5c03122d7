package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Condition;
import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Outcome;
import io.natrium.shared.raft.PeerMessage.Piece;
import io.natrium.shared.raft.PeerMessage.Probe;
import io.natrium.shared.raft.PeerMessage.Receipt;
import io.natrium.shared.raft.PeerMessage.Relayed;
import io.natrium.shared.raft.PeerMessage.Slice;
import io.natrium.shared.raft.PeerMessage.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The bytes between servers. A frame has the version, the sender's peer id, its clock, and messages
 * of any groups. A message has the name of its group, its kind, its term, and the other components
 * of its record in order. All numbers are {@link Packed}.
 */
final class WireFormat {

  /** A server drops frames of any other version and logs that. */
  static final int VERSION = 1;

  /** Most entries in one message. */
  static final int MOST_ENTRIES = 256;

  /** In place of the name of a group: the {@link Annex} of the next message. */
  static final String ANNEX = "";

  /** In place of the name of a group: the time at which the frame was begun. */
  static final String CLOCK = "@";

  private static final int APPEND = 1;
  private static final int APPENDED = 2;
  private static final int BALLOT = 3;
  private static final int PROBE = 4;
  private static final int FETCH = 5;
  private static final int PIECE = 6;
  private static final int SLICE = 7;
  private static final int RECEIPT = 8;
  private static final int RELAYED = 9;

  private static final Outcome[] OUTCOMES = Outcome.values();
  private static final Step[] STEPS = Step.values();
  private static final Condition[] CONDITIONS = Condition.values();

  /** The empty name, and a fetch up to its wish. */
  private static final byte[] ANNEX_HEAD = {0, FETCH, 0, 0, 0};

  private WireFormat() {}

  static void write(PeerMessage message, Packed to) {
    if (message instanceof Append append) {
      begin(APPEND, message, to);
      append.previous().write(to);
      to.putFlag(append.isOldest());
      to.put(append.committed());
      to.put(append.everywhere());
      to.put(append.stamp());
      to.put(append.entries().size());
      append.entries().forEach(entry -> entry.write(to, entry.body));
    } else if (message instanceof Appended answer) {
      begin(APPENDED, message, to);
      to.put(answer.outcome().ordinal());
      to.put(answer.index());
      to.put(answer.stamp());
    } else if (message instanceof Ballot ballot) {
      begin(BALLOT, message, to);
      to.put(ballot.step().ordinal());
      ballot.last().write(to);
      to.putFlag(ballot.flag());
    } else if (message instanceof Probe probe) {
      begin(PROBE, message, to);
      to.put(probe.condition().ordinal());
      to.put(probe.committed());
      probe.last().write(to);
      probe.members().write(to);
      to.put(probe.stamp());
      to.put(probe.echo());
    } else if (message instanceof Fetch fetch) {
      begin(FETCH, message, to);
      to.put(fetch.id());
      to.put(fetch.committed());
      to.put(fetch.wish());
    } else if (message instanceof Piece piece) {
      begin(PIECE, message, to);
      to.put(piece.id());
      piece.last().write(to);
      piece.content().write(to, piece.content().body);
    } else if (message instanceof Slice slice) {
      begin(SLICE, message, to);
      to.put(slice.id());
      to.put(slice.stamp());
      to.put(slice.total());
      to.put(slice.offset());
      to.put(slice.bytes());
    } else if (message instanceof Receipt receipt) {
      begin(RECEIPT, message, to);
      to.put(receipt.id());
      to.put(receipt.stamp());
      to.put(receipt.next());
    } else if (message instanceof Relayed relayed) {
      begin(RELAYED, message, to);
      to.put(relayed.body());
    }
  }

  /** Writes the annex of the next message, as the wish of a fetch for {@link #ANNEX}. */
  static void write(Annex annex, Packed scratch, Packed to) {
    scratch.clear();
    annex.write(scratch);
    to.putRaw(ANNEX_HEAD, 0, ANNEX_HEAD.length);
    to.put(scratch.position());
    to.putRaw(scratch.bytes(), 0, scratch.position());
  }

  /** Writes the sender's time as the stamp of an answer, for {@link #CLOCK}. */
  static void writeClock(long now, Packed to) {
    to.putText(CLOCK);
    write(new Appended(0, Outcome.BUSY, 0, now), to);
  }

  /** Reads an annex behind the name {@link #ANNEX}; null if it is of an unknown kind. */
  static Annex readAnnex(Packed from) {
    return read(from) instanceof Fetch fetch
        ? Annex.read(new Packed(fetch.wish(), 0, fetch.wish().length))
        : null;
  }

  private static void begin(int kind, PeerMessage message, Packed to) {
    to.put(kind);
    to.put(message.term());
  }

  /**
   * Reads a message.
   *
   * @throws RuntimeException if it is malformed
   */
  static PeerMessage read(Packed from) {
    return read(from, byte[]::new);
  }

  /** Reads likewise, and asks for the arrays of entries and pieces. */
  static PeerMessage read(Packed from, IntFunction<byte[]> arrays) {
    int kind = from.getCount(RELAYED);
    int term = from.getCount(Integer.MAX_VALUE - 1);
    return switch (kind) {
      case APPEND ->
          new Append(
              term,
              LogPosition.read(from),
              from.getFlag(),
              from.get(),
              from.get(),
              from.get(),
              entries(from, arrays));
      case APPENDED ->
          new Appended(term, OUTCOMES[from.getCount(OUTCOMES.length - 1)], from.get(), from.get());
      case BALLOT ->
          new Ballot(
              term, STEPS[from.getCount(STEPS.length - 1)], LogPosition.read(from), from.getFlag());
      case PROBE ->
          new Probe(
              term,
              CONDITIONS[from.getCount(CONDITIONS.length - 1)],
              from.get(),
              LogPosition.read(from),
              Members.read(from),
              from.get(),
              from.get());
      case FETCH -> new Fetch(term, from.get(), from.get(), from.getBlock());
      case PIECE -> new Piece(term, from.get(), LogPosition.read(from), Entry.read(from, arrays));
      case SLICE ->
          new Slice(
              term,
              from.get(),
              from.get(),
              from.getCount(Slices.MAX_BYTES),
              from.getCount(Slices.MAX_BYTES),
              from.getBlock());
      case RECEIPT -> new Receipt(term, from.get(), from.get(), from.getCount(Slices.MAX_BYTES));
      case RELAYED -> new Relayed(term, from.getBlock());
      default -> throw new IllegalArgumentException("Unknown kind of message: " + kind);
    };
  }

  private static List<Entry> entries(Packed from, IntFunction<byte[]> arrays) {
    List<Entry> entries = new ArrayList<>();
    for (int left = from.getCount(MOST_ENTRIES); left > 0; left--) {
      entries.add(Entry.read(from, arrays));
    }
    return entries;
  }
}
