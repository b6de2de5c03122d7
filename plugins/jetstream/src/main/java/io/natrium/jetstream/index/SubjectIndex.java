package io.natrium.jetstream.index;

import static io.natrium.jetstream.index.SubjectBlocks.slot;

import io.natrium.shared.log.chunk.ChunkSubjects;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of a stream as numbers, and what is known of each: how many messages it has, and the
 * first and the last of them. A subject with one message takes about 20 bytes, the part of its text
 * that its neighbours do not share, and 2.5 bytes for each token that varies. A number is used
 * again when its subject has no messages any more. Owner: the shard.
 */
public final class SubjectIndex {

  /** The number of no subject. */
  public static final int NONE = -1;

  /** The most sequences that {@link #sequences} writes. */
  public static final int MAX_SEQUENCES = SubjectHistories.MAX_GAPS + 1;

  /** Bytes of a new subject beside its text, at most, averaged over a block. */
  private static final int OVERHEAD = 64;

  /** Bytes that a subject takes more once one in its block has a second message. */
  private static final int HISTORY_BYTES = 8;

  /** An index that is empty and smaller than this keeps its arrays. */
  private static final int SMALL = 64 << 10;

  /** A listing with more candidates than this matches them on another thread. */
  private static final int MAX_MATCHED_AT_ONCE = 8192;

  /** Subjects of a chunk whose slots in the table are prefetched together. */
  private static final int BATCH = 64;

  /** So that nobody can choose subjects whose hashes collide. */
  private final long seed = ThreadLocalRandom.current().nextLong();

  private final SubjectsInFlight inFlight = new SubjectsInFlight();
  private SubjectBlocks blocks = new SubjectBlocks();
  private SubjectTable table = new SubjectTable(blocks);
  private TokenIndex tokens = new TokenIndex(blocks, seed);

  /** A key with one value has two for a moment with each put, which must not allocate. */
  private @Nullable SubjectHistories spare;

  private int blocksWithHistories;
  private boolean tracksHistory;
  private int size;

  /**
   * The subject that was found last. A publish asks several times, and a compare costs less than a
   * hash.
   */
  private int recent = NONE;

  /** Takes the stream's limit of messages per subject, which is not positive if there is none. */
  public void maxPerSubject(long max) {
    tracksHistory = max > 1 && max <= SubjectHistories.MAX_GAPS;
  }

  /** How many subjects have messages, or will have. */
  public int size() {
    return size;
  }

  /** All numbers are below this one. */
  public int end() {
    return blocks.end();
  }

  /** Bytes of heap that the index takes, with its unused room. */
  public long memory() {
    return blocks.memory() + table.memory() + tokens.memory() + inFlight.memory();
  }

  /** Bytes by which a new subject of a length makes the index grow, at most. */
  public static long growth(int length) {
    return (long) OVERHEAD + length + length / 4;
  }

  /** Bytes by which so many messages on known subjects make the index grow, at most. */
  public long growthByHistory(long messages) {
    long lacking = Math.max(0, size / SubjectTexts.SLOTS - blocksWithHistories);
    return Math.min(messages, lacking) * SubjectTexts.SLOTS * HISTORY_BYTES;
  }

  /** The number of a subject, {@link #NONE} if it has no messages. */
  public int find(byte[] bytes, int offset, int length) {
    if (!isRecent(bytes, offset, length)) {
      recent = Math.max(NONE, table.find(hash(bytes, offset, length), bytes, offset, length));
    }
    return recent;
  }

  private boolean isRecent(byte[] bytes, int offset, int length) {
    return recent != NONE && blocks.is(recent, bytes, offset, length);
  }

  /** The number of a subject, which is given one if it has none. */
  public int number(byte[] bytes, int offset, int length) {
    return isRecent(bytes, offset, length)
        ? recent
        : number(hash(bytes, offset, length), bytes, offset, length);
  }

  private int number(int hash, byte[] bytes, int offset, int length) {
    int found = table.find(hash, bytes, offset, length);
    if (found >= 0) {
      recent = found;
      return found;
    }
    int number = blocks.freeNumber();
    table.add(hash, number, found);
    add(number, bytes, offset, length);
    recent = NONE;
    return number;
  }

  /**
   * The numbers of a chunk's subjects by their ids, likewise; {@link #NONE} for those without
   * messages.
   */
  public int[] numbers(ChunkSubjects found) {
    int[] numbers = new int[found.size()];
    for (int from = 0; from < numbers.length; from += BATCH) {
      int to = Math.min(numbers.length, from + BATCH);
      hashAll(found, from, to, numbers);
      table.prefetch(numbers, from, to);
      numberAll(found, from, to, numbers);
    }
    return numbers;
  }

  private void hashAll(ChunkSubjects found, int from, int to, int[] hashes) {
    for (int id = from; id < to; id++) {
      hashes[id] =
          found.count(id) == 0 ? 0 : hash(found.text(), found.offset(id), found.length(id));
    }
  }

  /** Replaces hashes by numbers. */
  private void numberAll(ChunkSubjects found, int from, int to, int[] hashes) {
    for (int id = from; id < to; id++) {
      hashes[id] =
          found.count(id) == 0
              ? NONE
              : number(hashes[id], found.text(), found.offset(id), found.length(id));
    }
  }

  /** Makes room for so many subjects at once, if it has none yet. */
  public void reserve(long subjects) {
    if (size == 0) {
      table.reserve(subjects);
    }
  }

  private int hash(byte[] bytes, int offset, int length) {
    return (int) KeyedHash.of(seed, bytes, offset, length);
  }

  private void add(int number, byte[] bytes, int offset, int length) {
    blocks.add(number, bytes, offset, length);
    tokens.added(number);
    size++;
  }

  private void release(int number) {
    table.remove(hash(blocks.loaded(), 0, blocks.load(number)), number);
    blocks.remove(number);
    tokens.removed(number);
    recent = NONE;
    size--;
  }

  /** Frees the room that is left when all subjects are gone. */
  public void trim() {
    if (size == 0 && memory() > SMALL) {
      clear();
    }
  }

  /** Forgets all subjects but those in flight, which keep their numbers. */
  public void clear() {
    SubjectBlocks former = blocks;
    blocks = new SubjectBlocks();
    table = new SubjectTable(blocks);
    tokens = new TokenIndex(blocks, seed);
    blocksWithHistories = 0;
    recent = NONE;
    size = 0;
    inFlight.trim();
    for (int number : inFlight.subjects()) {
      int length = former.load(number);
      int hash = hash(former.loaded(), 0, length);
      table.add(hash, number, table.find(hash, former.loaded(), 0, length));
      add(number, former.loaded(), 0, length);
    }
  }

  /** A message of the subject is in flight. */
  public void sent(int number, long sequence) {
    inFlight.add(number, sequence);
  }

  /** A message of the subject is not in flight any more. */
  public void landed(int number) {
    inFlight.remove(number);
  }

  /** A message of the subject was stored. Those that were restored may come in any order. */
  public void stored(int number, long sequence) {
    stored(number, 1, sequence, sequence);
  }

  /** Adds several messages of the subject at once, in any order with its others. */
  public void stored(int number, int count, long first, long last) {
    SubjectBlock block = blocks.of(number);
    int slot = slot(number);
    long formerLast = block.lasts.get(slot);
    boolean isResized = last > Integer.MAX_VALUE;
    if (formerLast != 0 || count > 1) {
      isResized |= block.histories == null || tracksHistory;
      int total = block.count(slot) + count;
      long earliest = formerLast == 0 ? first : Math.min(first, block.first(slot));
      SubjectHistories histories = histories(block);
      histories.set(slot, total, earliest);
      if (tracksHistory && count == 1 && last > formerLast) {
        histories.addGap(slot, last - formerLast);
      } else {
        isResized |= histories.forgetGaps(slot);
      }
    }
    block.lasts.set(slot, Math.max(formerLast, last));
    if (isResized) {
      blocks.recount(block);
    }
  }

  private SubjectHistories histories(SubjectBlock block) {
    SubjectHistories histories = block.histories;
    if (histories == null) {
      histories = spare == null ? new SubjectHistories(block.lasts.length()) : spare;
      histories.require(block.lasts.length());
      block.histories = histories;
      blocksWithHistories++;
      spare = null;
    }
    return histories;
  }

  /** Forgets the subject if it has no messages. */
  public void tidy(int number) {
    if (last(number) == 0 && flights(number) == 0) {
      release(number);
    }
  }

  /**
   * A message of the subject was removed, and not the last one unless it was the only one.
   *
   * @return false if the subject is gone with it
   */
  public boolean removed(int number, long sequence) {
    SubjectBlock block = blocks.of(number);
    int slot = slot(number);
    SubjectHistories histories = block.histories;
    if (histories == null || histories.count(slot) == 0) {
      block.lasts.set(slot, 0);
      tidy(number);
      return false;
    }
    int count = histories.count(slot) - 1;
    if (count == 1) {
      histories.clear(slot);
      if (histories.isEmpty()) {
        spare = histories;
        block.histories = null;
        blocksWithHistories--;
      }
      blocks.recount(block);
      return true;
    }
    long first = histories.first(slot);
    long last = block.lasts.get(slot);
    histories.removeGapAt(slot, last - sequence);
    histories.set(slot, count, first == sequence ? first + 1 : first);
    long span = histories.span(slot);
    if (span > 0) {
      histories.set(slot, count, last - span);
    }
    return true;
  }

  /** Says which message is the last one, because the last one is about to be removed. */
  public void last(int number, long sequence) {
    SubjectBlock block = blocks.of(number);
    block.lasts.set(slot(number), sequence);
    if (block.histories != null) {
      block.histories.removeLastGap(slot(number));
    }
  }

  /** Says which message is the first one, after a search has found it. */
  public void first(int number, long sequence) {
    SubjectHistories histories = blocks.of(number).histories;
    if (histories != null && histories.count(slot(number)) > 0) {
      histories.set(slot(number), histories.count(slot(number)), sequence);
    }
  }

  /** How many messages the subject has. */
  public int count(int number) {
    return blocks.of(number).count(slot(number));
  }

  /** The first message of the subject is this one, or a later one. */
  public long first(int number) {
    return blocks.of(number).first(slot(number));
  }

  /** The last message of the subject, 0 if it has none. */
  public long last(int number) {
    return blocks.of(number).lasts.get(slot(number));
  }

  /** The last message but one of the subject, 0 if only a search can tell. */
  public long beforeLast(int number) {
    SubjectHistories histories = blocks.of(number).histories;
    int gap = histories == null ? 0 : histories.lastGap(slot(number));
    return gap == 0 ? 0 : last(number) - gap;
  }

  /**
   * Writes all sequences of a subject with messages, the last first, if they are known without a
   * search.
   *
   * @param into has room for {@link #MAX_SEQUENCES}
   * @return how many there are, 0 if they are not known
   */
  public int sequences(int number, long[] into) {
    SubjectBlock block = blocks.of(number);
    int slot = slot(number);
    into[0] = block.lasts.get(slot);
    return block.histories == null || block.histories.count(slot) == 0
        ? 1
        : block.histories.sequences(slot, into[0], into);
  }

  /** How many messages the subject has in flight. */
  public int flights(int number) {
    return inFlight.count(number);
  }

  /** The last message of the subject, of those in flight if there are any; 0 if it has none. */
  public long latest(int number) {
    long flying = inFlight.last(number);
    return flying == 0 ? last(number) : flying;
  }

  /** True if the number has a subject with messages. */
  public boolean has(int number) {
    return blocks.isUsed(number) && last(number) != 0;
  }

  /** Whether one of some patterns matches the subject. */
  public boolean matchesAny(int number, PatternSet patterns) {
    int length = blocks.load(number);
    return patterns.matches(blocks.loaded(), 0, length);
  }

  /** Whether a number has a subject, if only of a message in flight. */
  boolean isUsed(int number) {
    return blocks.isUsed(number);
  }

  /** The first subject from a number on with more than so many messages, or {@link #NONE}. */
  public int nextWithMore(int from, long positiveCount) {
    for (int number = from; number < end() && blocksWithHistories > 0; number++) {
      if (!blocks.isUsed(number)) {
        continue;
      }
      if (blocks.of(number).histories == null) {
        number |= SubjectTexts.SLOTS - 1;
      } else if (count(number) > positiveCount) {
        return number;
      }
    }
    return NONE;
  }

  /**
   * Passes the number of each subject that matches a pattern, also if its only message is in
   * flight. The action must not add or remove subjects.
   */
  public void forEach(SubjectPattern pattern, IntConsumer action) {
    if (pattern.isLiteral()) {
      int number = find(pattern);
      if (number != NONE) {
        action.accept(number);
      }
    } else {
      tokens.forEach(pattern, action);
    }
  }

  /** The number of the subject with the text of a pattern, {@link #NONE} if there is none. */
  public int find(SubjectPattern literal) {
    return find(literal.text(), 0, literal.text().length);
  }

  /** True if the index is large and can tell that a pattern matches all subjects. */
  public boolean matchesAll(SubjectPattern pattern) {
    return size > TokenSegment.SIZE && !pattern.isLiteral() && tokens.matchesAll(pattern);
  }

  /** About how many subjects {@link #forEach} visits. */
  public long cost(SubjectPattern pattern) {
    return pattern.isLiteral() ? 1 : tokens.cost(pattern);
  }

  /** Likewise for a {@link SubjectScan}. Where asking would be long work, it assumes the worst. */
  public long cost(PatternSet patterns) {
    if (patterns.wildcards() > 1
        && patterns.wildcards() * (1L + (end() >>> TokenSegment.BITS)) > TokenSegment.SIZE) {
      return (long) size + patterns.size();
    }
    long cost = 0;
    for (int at = 0; at < patterns.size(); at++) {
      cost += cost(patterns.get(at));
    }
    return cost;
  }

  TokenIndex tokens() {
    return tokens;
  }

  /** Whether searches by wildcard would be faster after {@link #indexTokens}. */
  public boolean isIndexingDue() {
    return tokens.isBuildDue();
  }

  /** Indexes some of the new subjects by token, which takes a few milliseconds. */
  public void indexTokens() {
    tokens.buildNext();
  }

  /**
   * The subjects with messages that match a pattern, as they are now. If there are many candidates,
   * it takes a snapshot of each block and leaves the matching to the listing's reader.
   */
  public SubjectListing list(SubjectPattern pattern) {
    long cost = cost(pattern);
    SubjectListing listing = new SubjectListing(end(), (int) Math.min(size, cost));
    if (cost > MAX_MATCHED_AT_ONCE) {
      BitSet unstored = new BitSet();
      for (int number : inFlight.subjects()) {
        unstored.set(number, !has(number));
      }
      listing.addMatching(blocks, pattern, unstored);
    } else {
      forEach(
          pattern,
          number -> {
            if (last(number) != 0) {
              listing.add(number, blocks.of(number));
            }
          });
    }
    return listing;
  }

  /** The subject. */
  public byte[] subject(int number) {
    return Arrays.copyOf(blocks.loaded(), blocks.load(number));
  }

  /** Length of the subject. */
  public int length(int number) {
    return blocks.of(number).texts.length(slot(number));
  }

  /** Copies the subject to the start of an array that is long enough. */
  public void copy(int number, byte[] into) {
    blocks.of(number).texts.copy(slot(number), into);
  }
}
