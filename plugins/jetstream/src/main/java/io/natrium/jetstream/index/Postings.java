package io.natrium.jetstream.index;

/**
 * The subjects of a {@link TokenSegment} by the hash of their token at one position, in 2.5 bytes
 * each. A bucket may also have subjects with other tokens. Immutable.
 */
final class Postings {

  /** In place of a hash, for a subject that has no token at the position. */
  static final int ABSENT = 0;

  private static final int NUMBER_MASK = TokenSegment.SIZE - 1;

  /** Where each bucket begins in {@link #entries}, and where the last one ends. */
  private final char[] starts;

  /** A subject's number in the segment, under two more bits of its hash. Ascending in a bucket. */
  private final char[] entries;

  /** Takes the hash for each number of the segment. */
  Postings(int[] hashes) {
    int count = 0;
    for (int hash : hashes) {
      count += hash == ABSENT ? 0 : 1;
    }
    starts = new char[Integer.highestOneBit(Math.max(1, count / 4)) + 1];
    entries = new char[count];
    for (int hash : hashes) {
      if (hash != ABSENT) {
        starts[bucket(hash)]++;
      }
    }
    for (int bucket = 1; bucket < starts.length; bucket++) {
      starts[bucket] = (char) (starts[bucket] + starts[bucket - 1]);
    }
    for (int number = hashes.length - 1; number >= 0; number--) {
      if (hashes[number] != ABSENT) {
        entries[--starts[bucket(hashes[number])]] = (char) (tag(hashes[number]) | number);
      }
    }
  }

  private int bucket(int hash) {
    return hash >>> 1 & starts.length - 2;
  }

  private static int tag(int hash) {
    return hash >>> Character.SIZE & ~NUMBER_MASK;
  }

  /** The first entry of the bucket of a hash. */
  int start(int hash) {
    return starts[bucket(hash)];
  }

  /** One more than the last entry of the bucket of a hash. */
  int end(int hash) {
    return starts[bucket(hash) + 1];
  }

  /** False if an entry certainly has another hash. */
  boolean mayHave(int entry, int hash) {
    return (entries[entry] & ~NUMBER_MASK) == tag(hash);
  }

  /** The number of an entry's subject in the segment. */
  int number(int entry) {
    return entries[entry] & NUMBER_MASK;
  }

  /** Bytes of heap. */
  int memory() {
    return 56 + Character.BYTES * (starts.length + entries.length);
  }
}
