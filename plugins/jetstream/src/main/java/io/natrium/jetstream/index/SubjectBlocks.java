package io.natrium.jetstream.index;

import static io.natrium.jetstream.index.SubjectTexts.SLOTS;
import static io.natrium.jetstream.index.SubjectTexts.SLOT_BITS;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives subjects their numbers, the lowest free one first, and keeps them. Owner: the shard. */
final class SubjectBlocks implements SubjectTable.Texts {

  private static final int MIN_SLOTS = 4;

  /** So many blocks stay when they are empty, so that a work queue makes no garbage. */
  private static final int KEPT = 4;

  private @Nullable SubjectBlock[] blocks = new SubjectBlock[1];
  private final BitSet full = new BitSet(0);

  /** No block before this one has a free slot. */
  private int firstOpen;

  /** One more than the last block that was ever used. */
  private int end;

  /** As long as the longest subject. */
  private byte[] loaded = {};

  private long bytes;

  static int slot(int number) {
    return number & SLOTS - 1;
  }

  /** The block of a number that has a subject. */
  SubjectBlock of(int number) {
    return Objects.requireNonNull(blocks[number >>> SLOT_BITS]);
  }

  /** All numbers are below this one, which is a multiple of the size of a block. */
  int end() {
    return end << SLOT_BITS;
  }

  boolean isUsed(int number) {
    return (used(number >>> 6) & 1L << number) != 0;
  }

  /** A bit for each number from {@code 64 * word} on that has a subject. */
  long used(int word) {
    int at = word >>> SLOT_BITS - 6;
    SubjectBlock block = at < end ? blocks[at] : null;
    return block == null ? 0 : block.texts.used(word & SLOTS / Long.SIZE - 1);
  }

  /** The number that the next subject gets. */
  int freeNumber() {
    firstOpen = full.nextClearBit(firstOpen);
    SubjectBlock block = firstOpen < end ? blocks[firstOpen] : null;
    return firstOpen << SLOT_BITS | (block == null ? 0 : block.texts.freeSlot());
  }

  /** Gives a free number to a subject. */
  void add(int number, byte[] text, int offset, int length) {
    int at = number >>> SLOT_BITS;
    if (at >= blocks.length) {
      blocks = Arrays.copyOf(blocks, at * 2);
    }
    SubjectBlock block = blocks[at];
    if (block == null) {
      SubjectBlock before = at == 0 ? null : blocks[at - 1];
      block =
          before == null
              ? new SubjectBlock(MIN_SLOTS, 0)
              : new SubjectBlock(SLOTS, before.texts.capacity());
      blocks[at] = block;
      end = Math.max(end, at + 1);
    }
    block.add(slot(number), text, offset, length);
    if (block.texts.count() == SLOTS) {
      full.set(at);
    }
    if (length > loaded.length) {
      loaded = new byte[length + length / 4];
    }
    recount(block);
  }

  /** Frees the number of a subject without messages. */
  void remove(int number) {
    int at = number >>> SLOT_BITS;
    SubjectBlock block = of(number);
    if (block.texts.count() == SLOTS) {
      full.clear(at);
      firstOpen = Math.min(firstOpen, at);
    }
    block.texts.remove(slot(number));
    recount(block);
    if (block.texts.count() == 0 && at >= KEPT) {
      bytes -= block.counted;
      blocks[at] = null;
    }
  }

  /** Follows the memory of a block that has changed. */
  void recount(SubjectBlock block) {
    int memory = block.memory();
    bytes += memory - block.counted;
    block.counted = memory;
  }

  @Override
  public boolean is(int number, byte[] text, int offset, int length) {
    return of(number).texts.is(slot(number), text, offset, length);
  }

  /** Copies a subject to {@link #loaded} and returns its length. */
  int load(int number) {
    return of(number).texts.copy(slot(number), loaded);
  }

  /** Begins with the subject that was loaded or matched last. */
  byte[] loaded() {
    return loaded;
  }

  boolean matches(int number, SubjectPattern pattern) {
    return pattern.matches(loaded, 0, load(number));
  }

  /** Bytes of heap. */
  long memory() {
    return bytes + 4L * blocks.length + loaded.length;
  }
}
