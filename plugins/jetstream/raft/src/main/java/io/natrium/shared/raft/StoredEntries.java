package io.natrium.shared.raft;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * The entries that are in the journal and not applied yet. It owns their messages until the state
 * takes them. Owner: the shard.
 */
final class StoredEntries {

  private final RecordLog journal;
  private final long stream;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  /** While a checkpoint is restored: the position of each message by sequence, -1 if not found. */
  private final Map<Long, Long> expected = new HashMap<>();

  StoredEntries(RecordLog journal, long stream) {
    this.journal = journal;
    this.stream = stream;
  }

  /** The entries in order. Who removes one takes its messages. */
  ArrayDeque<Entry> queue() {
    return entries;
  }

  /**
   * Drops the entries from an index on, and overwrites their messages. These come again at other
   * positions, and an erasure would find only those.
   */
  void truncate(long index) {
    while (!entries.isEmpty() && entries.peekLast().index() >= index) {
      free(entries.pollLast(), journal::erase);
    }
  }

  /** The sequence of the last message in the entries, 0 for none. */
  long lastSequence() {
    long last = 0;
    for (Entry entry : entries) {
      for (Records.Cursor at = new Records.Cursor(entry.body, stream); at.next(); ) {
        last = at.isMessage() ? at.record().sequence() : last;
      }
    }
    return last;
  }

  /** Drops all entries, because the member is gone. */
  void clear() {
    entries.forEach(entry -> free(entry, journal::release));
    entries.clear();
  }

  private static void free(Entry entry, LongConsumer action) {
    for (long place : entry.places) {
      if (place >= 0) {
        action.accept(place);
      }
    }
  }

  /**
   * Decides on the entries before damage, at the first entry behind it. A leader never replaces its
   * own entries, so they count if both have the same term.
   */
  void settleDoubts(int term) {
    if (!entries.isEmpty() && entries.peekLast().isDoubtful) {
      if (entries.peekLast().position.term() != term) {
        truncate(0);
      }
      entries.forEach(entry -> entry.isDoubtful = false);
    }
  }

  /** Drops the entries from the first one that does not follow the one before it. */
  void cutAtGap(long applied) {
    long next = applied + 1;
    for (Entry entry : entries) {
      next += entry.index() == next ? 1 : 0;
    }
    truncate(next);
  }

  /** Notes that a message has moved; false if no entry has it. */
  boolean move(long sequence, long from, long to) {
    for (Entry entry : entries) {
      for (int i = 0; sequence >= entry.firstSequence && i < entry.places.length; i++) {
        if (entry.places[i] == from) {
          entry.places[i] = to;
          return true;
        }
      }
    }
    return false;
  }

  /** Writes the entries for a checkpoint. The journal keeps the content of their messages. */
  void write(Packed to) {
    Records outline = new Records();
    to.put(entries.size());
    for (Entry entry : entries) {
      for (Records.Cursor at = new Records.Cursor(entry.body, stream); at.next(); ) {
        if (at.isMessage()) {
          at.record().message().subject(0, 0).headers(0, 0).payload(0, 0);
        }
        outline.add(at.record());
      }
      entry.write(to, outline.take());
    }
  }

  /** Reads the entries of a checkpoint. Their messages come to {@link #restore}. */
  void read(Packed from) {
    for (long left = from.get(); left > 0; left--) {
      Entry entry = Entry.read(from);
      entries.add(entry);
      for (Records.Cursor at = new Records.Cursor(entry.body, stream); at.next(); ) {
        if (at.isMessage()) {
          expected.put(at.record().sequence(), -1L);
        }
      }
    }
  }

  /** Whether an entry of a checkpoint has a message with a sequence or an earlier one. */
  boolean expectsUpTo(long sequence) {
    return expected.keySet().stream().anyMatch(each -> each <= sequence);
  }

  /** Takes a message of a checkpoint; false if no entry has it. */
  boolean restore(long sequence, long position) {
    return !expected.isEmpty() && expected.replace(sequence, position) != null;
  }

  /** Reads the messages of the restored entries; false if damage has taken any. */
  boolean restored() {
    boolean isWhole = true;
    Records body = new Records();
    for (Entry entry : entries) {
      LongStream.Builder places = LongStream.builder();
      for (Records.Cursor at = new Records.Cursor(entry.body, stream); at.next(); ) {
        long place = at.isMessage() ? expected.get(at.record().sequence()) : -1;
        if (at.isMessage() && (place < 0 || !load(place, at.record()))) {
          isWhole = false;
        } else {
          body.add(at.record());
          places.add(place);
        }
      }
      entry.body = body.take();
      entry.places = places.build().toArray();
    }
    expected.clear();
    return isWhole;
  }

  private boolean load(long place, Record into) {
    try {
      journal.read(place, into);
      return true;
    } catch (CorruptRecordException damaged) {
      journal.release(place); // the member reports that it is damaged, and fetches the message
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
