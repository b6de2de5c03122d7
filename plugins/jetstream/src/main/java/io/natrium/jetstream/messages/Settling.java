package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.RunSort;
import io.natrium.shared.log.Record;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Messages that no consumer needs any more: gone from the stream, but in the log until a record
 * says so. Owner: the shard.
 */
public final class Settling {

  private long[] sequences = new long[8];
  private long[] positions = new long[8];

  /**
   * Those before {@code written} are in records that are not applied yet, in the order of these.
   */
  private int start;

  private int written;
  private int end;

  /** Where the last move was found. The next one is most often beside it. */
  private int moved;

  /** Adds a message. */
  public void add(long sequence, long position) {
    if (end == sequences.length) {
      int count = end - start;
      int room = count * 2 > end ? end * 2 : end;
      sequences = Arrays.copyOf(Arrays.copyOfRange(sequences, start, end), room);
      positions = Arrays.copyOf(Arrays.copyOfRange(positions, start, end), room);
      written -= start;
      start = 0;
      end = count;
    }
    sequences[end] = sequence;
    positions[end++] = position;
  }

  /** True if the log has no message that is gone from the stream. */
  public boolean isEmpty() {
    return start == end;
  }

  public int size() {
    return end - start;
  }

  /** True if there is something to write. */
  public boolean hasMore() {
    return written < end;
  }

  /** Makes a record of those that no record has. */
  public Record write(Removal removal, Record into, long stream, long now) {
    long[] added = Arrays.copyOfRange(sequences, written, end);
    long[] places = Arrays.copyOfRange(positions, written, end);
    removal.begin();
    for (int at : new RunSort(added, added.length).order()) {
      sequences[written] = added[at];
      positions[written++] = places[at];
      removal.add(added[at], added[at]);
    }
    return removal.finish(into, stream, 0, now);
  }

  /** The position of a message if it is the next one that a record has; else -1. */
  public long poll(long sequence) {
    if (start == written || sequences[start] != sequence) {
      return -1;
    }
    long position = positions[start++];
    if (start == end) {
      start = 0;
      written = 0;
      end = 0;
    }
    return position;
  }

  /** The records were not stored, so that others are needed. */
  public void unwrite() {
    written = start;
  }

  /** A message has moved within the log. */
  public void move(long from, long to) {
    for (int left = end - start; left > 0; left--) {
      moved = moved + 1 >= start && moved + 1 < end ? moved + 1 : start;
      if (positions[moved] == from) {
        positions[moved] = to;
        return;
      }
    }
  }

  /** Passes the positions of all messages and forgets them, because the stream is deleted. */
  public void drain(LongConsumer each) {
    for (int i = start; i < end; i++) {
      each.accept(positions[i]);
    }
    start = 0;
    written = 0;
    end = 0;
  }
}
