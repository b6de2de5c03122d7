package io.natrium.shared.log.memory;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The arrays that a {@link MemoryLog} has freed, for its next blocks. They are old by then, so as
 * garbage they would grow the heap until a full collection. The references are weak, so that such a
 * collection still frees what is not used again. Owner: the thread of the log.
 */
final class FreeBlocks {

  /** Bounds a search, and covers what one commit frees. */
  private static final int MAX_COUNT = 512;

  /** Lengths are rounded up to this, so that records of nearly the same size share arrays. */
  private static final int STEP = 1 << 10;

  /** A borrowed record may still point into these. */
  private final List<WeakReference<byte[]>> retired = new ArrayList<>();

  private final ArrayDeque<WeakReference<byte[]>> free = new ArrayDeque<>();

  /** An array with any content that is at most a sixteenth longer than asked for. */
  byte[] take(int length) {
    for (Iterator<WeakReference<byte[]>> each = free.iterator(); each.hasNext(); ) {
      byte[] bytes = each.next().get();
      if (bytes == null) {
        each.remove();
      } else if (bytes.length >= length && bytes.length - length <= length / 16) {
        each.remove();
        return bytes;
      }
    }
    return new byte[length + STEP - 1 & -STEP];
  }

  /** Takes an array that is used again after the next {@link #recycle}. */
  void retire(byte[] bytes) {
    if (retired.size() < MAX_COUNT) {
      retired.add(new WeakReference<>(bytes));
    }
  }

  /** No record is borrowed at this moment. */
  void recycle() {
    while (!retired.isEmpty()) {
      free.push(retired.remove(retired.size() - 1));
      if (free.size() > MAX_COUNT) {
        free.removeLast();
      }
    }
  }
}
