package io.natrium.jetstream.index;

import io.natrium.jetstream.time.ShardTime;
import io.natrium.shared.log.Packed;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The ids of the messages that were published within a time, with the sequences that the messages
 * got. Of an id it keeps a keyed hash of 128 bits, so an id takes 33 bytes however long it is. Ids
 * are numbered by ordinals in the order in which they came; those of messages in flight are the
 * last. Owner: the shard.
 */
public final class DuplicateWindow {

  /** The keys of the hashes. Only windows with the same seeds can exchange ids. */
  public record Seeds(long first, long second) {

    /** Reads what {@link #write} wrote. */
    public static Seeds read(Packed from) {
      return new Seeds(from.getSigned(), from.getSigned());
    }

    /** Writes both seeds. */
    public void write(Packed to) {
      to.putSigned(first);
      to.putSigned(second);
    }
  }

  /** About so many bytes are written for an id. */
  public static final int WRITTEN_BYTES = 24;

  private final ShardTime clock;
  private final IdTable table = new IdTable();
  private Seeds seeds =
      new Seeds(ThreadLocalRandom.current().nextLong(), ThreadLocalRandom.current().nextLong());
  private long appliedEnd;
  private long lastApplied;
  private long lastHash;

  public DuplicateWindow(ShardTime clock) {
    this.clock = clock;
  }

  /** The keys of the hashes. */
  public Seeds seeds() {
    return seeds;
  }

  /** How many ids it knows. */
  public int count() {
    return table.count();
  }

  /** Bytes of heap that it takes. */
  public long memory() {
    return table.memory();
  }

  /** Whether it must get no more ids, whatever the heap is. Leaves room for an atomic batch. */
  public boolean isFull() {
    return table.count() >= IdTable.MAX_COUNT / 16 * 15;
  }

  /** The ordinal of the oldest id. */
  public long start() {
    return table.start();
  }

  /** The ordinal behind the last id whose message is applied. */
  public long appliedEnd() {
    return Math.max(appliedEnd, table.start());
  }

  /** The sequence of the last id whose message is applied, forgotten or not; 0 for none. */
  public long lastApplied() {
    return lastApplied;
  }

  /** The sequence of the message of an id that it knows. */
  public long sequence(long ordinal) {
    return table.sequence(ordinal);
  }

  /** The hash of an id that it knows. */
  public long hash(long ordinal) {
    return table.hash(ordinal);
  }

  /** When the message of an id that it knows was stored. */
  public long time(long ordinal) {
    return table.time(ordinal);
  }

  /** Time of the oldest message whose id it knows, 0 if there is none. */
  public long oldest() {
    return count() == 0 ? 0 : table.time(table.start());
  }

  /** The hash of the id at {@link #lastApplied}. */
  public long lastHash() {
    return lastHash;
  }

  /**
   * The ordinal behind the last id of another window.
   *
   * @return {@link #start} if this one lacks that id, or has other seeds
   */
  public long behind(long sequence, long hash) {
    long last = after(sequence) - 1;
    boolean isKnown =
        last >= table.start() && table.sequence(last) == sequence && table.hash(last) == hash;
    return isKnown ? last + 1 : table.start();
  }

  /** The ordinal of the first applied id behind a sequence, or else {@link #appliedEnd}. */
  private long after(long sequence) {
    long low = table.start();
    long high = appliedEnd();
    while (low < high) {
      long middle = low + high >>> 1;
      if (table.sequence(middle) <= sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The sequence of the last message with an id, 0 if there was none. */
  public long find(byte[] bytes, int offset, int length) {
    long found =
        table.find(
            KeyedHash.of(seeds.first(), bytes, offset, length),
            KeyedHash.other(seeds.second(), bytes, offset, length));
    return found == IdTable.NONE ? 0 : table.sequence(found);
  }

  /** Notes the id of a message in flight. Messages come in order. */
  public void add(byte[] bytes, int offset, int length, long sequence, long time) {
    table.add(
        KeyedHash.of(seeds.first(), bytes, offset, length),
        KeyedHash.other(seeds.second(), bytes, offset, length),
        sequence,
        time);
  }

  /** The messages up to a sequence are applied. */
  public void applied(long sequence) {
    appliedEnd = appliedEnd();
    while (appliedEnd < table.end() && table.sequence(appliedEnd) <= sequence) {
      lastHash = table.hash(appliedEnd);
      lastApplied = table.sequence(appliedEnd++);
    }
  }

  /** Forgets the ids of messages that are older than a time. */
  public void forgetBefore(long time) {
    table.removeBefore(time);
  }

  /** Forgets the ids of the messages in flight, which were not stored. */
  public void forgetInFlight() {
    while (table.end() > appliedEnd()) {
      table.removeLast();
    }
  }

  /** Forgets the ids behind a sequence, also applied ones: other messages get their sequences. */
  public void forgetBehind(long sequence) {
    appliedEnd = after(sequence);
    lastApplied = Math.min(lastApplied, sequence);
    forgetInFlight();
  }

  /** Forgets all ids, and goes on with the given seeds. */
  public void clear(Seeds next) {
    table.clear();
    seeds = next;
    lastApplied = 0;
  }

  /** Prepares an empty window for about so many ids. */
  public void reserve(long count) {
    table.reserve(count);
  }

  /** Writes the seeds and a range of ids. Stores and older releases have this format. */
  public void write(Packed to, long from, long end) {
    seeds.write(to);
    to.put(end - from);
    long sequence = 0;
    // The reader gets dates. Of two clocks, the one that is ahead cannot shorten its window.
    long time = -Math.max(clock.offset(), clock.firstOffset());
    for (long at = from; at < end; at++) {
      to.putSigned(table.hash(at));
      to.putSigned(table.otherHash(at));
      to.putSigned(table.sequence(at) - sequence);
      to.putSigned(table.time(at) - time);
      sequence = table.sequence(at);
      time = table.time(at);
    }
  }

  /**
   * Adds the written ids that it lacks, as applied ones. The caller has read the seeds, and they
   * are those of this window.
   */
  public void append(Packed from) {
    forgetInFlight();
    long sequence = 0;
    long time = 0;
    for (long left = from.get(); left > 0 && from.hasMore(); left--) {
      long hash = from.getSigned();
      long otherHash = from.getSigned();
      sequence += from.getSigned();
      time += from.getSigned();
      if (sequence > lastApplied) {
        table.add(hash, otherHash, sequence, clock.timeOfPast(time));
        lastApplied = sequence;
        lastHash = hash;
      }
    }
    appliedEnd = table.end();
  }
}
