package io.natrium.jetstream.replica;

import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.DuplicateWindow.Seeds;
import io.natrium.jetstream.stream.StoredIds;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.raft.Records;

/**
 * The duplicate window in a snapshot. A follower says in its wish how far its window goes, and each
 * piece brings the next ids. Owner: the shard.
 */
final class IdTransfer {

  /** The sequence of a {@code GROUP_DATA} record with ids; that of a manifest is 0. */
  static final long IDS = 1;

  private static final int MIN_IN_PIECE = 64;

  /**
   * What a follower has.
   *
   * @param last the sequence of its last id, 0 if it needs all
   * @param hash of that id; it shows whether both windows have the same seeds and history
   */
  record Wish(long last, long hash) {

    /** Reads the part behind the ranges of a wish, whose last one is open. */
    static Wish read(byte[] wish) {
      Packed from = behindRanges(wish);
      return new Wish(from.get(), from.getSigned());
    }

    /** Appends to ranges that end with an open one. */
    void write(Packed ranges) {
      ranges.put(last);
      ranges.putSigned(hash);
    }
  }

  private static Packed behindRanges(byte[] wish) {
    Packed from = new Packed(wish, 0, wish.length);
    for (long end = 0; end != Long.MAX_VALUE && from.hasMore(); ) {
      end += from.get() + from.get();
    }
    return from;
  }

  /** What a wish has behind the part of the ids. */
  static Packed behind(byte[] wish) {
    Packed from = behindRanges(wish);
    from.get();
    from.getSigned();
    return from;
  }

  private final StoredIds ids;
  private final DuplicateWindow window;

  IdTransfer(StoredIds ids) {
    this.ids = ids;
    window = ids.window();
  }

  void wish(Packed ranges) {
    new Wish(ids.canContinue() ? window.lastApplied() : 0, window.lastHash()).write(ranges);
  }

  /** Whether a follower with such a wish lacks no id. */
  boolean hasAll(Wish wish) {
    return window.behind(wish.last(), wish.hash()) == window.appliedEnd();
  }

  /** Adds about {@code maxBytes} of the ids that a follower lacks; returns what it has then. */
  Wish serve(Wish wish, Records piece, int maxBytes) {
    long from = window.behind(wish.last(), wish.hash());
    int maxCount = Math.max(MIN_IN_PIECE, maxBytes / DuplicateWindow.WRITTEN_BYTES);
    long end = Math.min(window.appliedEnd(), from + maxCount);
    Packed to = new Packed();
    to.putFlag(from == window.start());
    window.write(to, from, end);
    piece.add(to.asPayload(new Record().set(RecordType.GROUP_DATA, 0, IDS, 0)));
    return end == from ? wish : new Wish(window.sequence(end - 1), window.hash(end - 1));
  }

  /** Takes a record that {@link #serve} has added. */
  void install(Record record) {
    Packed from = Packed.payloadOf(record);
    boolean isFirst = from.getFlag();
    Seeds seeds = Seeds.read(from);
    if (isFirst) {
      ids.clear(seeds);
    } else if (!ids.canContinue() || !seeds.equals(window.seeds())) {
      // Only in a recovery that lacks what this record continues. The replica fetches all again.
      ids.clear(seeds);
      ids.damaged();
    }
    window.append(from);
  }

  /** Takes the last state record of a snapshot, which has ids in the log of an older release. */
  void install(StreamState state) {
    Packed from = new Packed(state.ids(), 0, state.ids().length);
    if (from.hasMore()) {
      Seeds seeds = Seeds.read(from);
      if (!ids.canContinue() || !seeds.equals(window.seeds())) {
        ids.clear(seeds);
      }
      window.append(from);
    }
    ids.truncate(state.last());
  }
}
