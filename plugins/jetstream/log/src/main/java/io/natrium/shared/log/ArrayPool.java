package io.natrium.shared.log;

import io.natrium.spi.memory.HeapMeter;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Arrays to use again, for content that outlives a young collection and would leave garbage in the
 * old generation. Thread: any.
 */
public final class ArrayPool {

  /** Smaller arrays are not worth keeping. */
  private static final int MIN_LENGTH = 4 << 10;

  /** Arrays come in eight lengths for each power of two. */
  private static final int STEP_BITS = 3;

  private final long capacity;
  private final HeapMeter meter;

  // guarded by this
  private final Map<Integer, ArrayDeque<byte[]>> spare = new HashMap<>();
  private long size;
  private boolean isUsed;

  /** Makes a pool that keeps at most so many bytes, while the share of its cache has room. */
  public ArrayPool(long capacity, HeapMeter meter) {
    this.meter = meter;
    this.capacity = capacity;
  }

  /** An array of at least a length, with any content. */
  public byte[] take(int length) {
    if (length < MIN_LENGTH) {
      return new byte[length];
    }
    int step = Integer.highestOneBit(length) >> STEP_BITS;
    int rounded = length + step - 1 & -step;
    byte[] array = poll(rounded);
    return array == null ? new byte[rounded] : array;
  }

  private synchronized byte @Nullable [] poll(int length) {
    isUsed = true;
    ArrayDeque<byte[]> same = spare.get(length);
    byte[] array = same == null ? null : same.poll();
    if (array != null) {
      size -= length;
      meter.add(-length);
    }
    return array;
  }

  /** Takes an array that nobody reads any more. */
  public synchronized void give(byte[] array) {
    if (array.length >= MIN_LENGTH && array.length <= capacity) {
      if (size + array.length > capacity) { // they have lengths that nobody asks for
        clear();
      }
      if (meter.tryAdd(array.length)) {
        spare.computeIfAbsent(array.length, any -> new ArrayDeque<>()).push(array);
        size += array.length;
      }
    }
  }

  /** Frees the arrays unless one was asked for since the last call. */
  public synchronized void trim() {
    if (!isUsed) {
      clear();
    }
    isUsed = false;
  }

  /** Frees the arrays. */
  public synchronized void clear() {
    spare.clear();
    meter.add(-size);
    size = 0;
  }
}
