package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Parcel;
import io.natrium.spi.memory.HeapMeter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Empty parcels by size, so that a message allocates nothing. Thread: any, with the lock of the
 * inbox.
 */
@NullMarked
final class ParcelPool {
  private static final int MIN_SIZE = 256;

  private static final int MAX_SHARED_SIZE = 512 << 10;

  /**
   * A longer message gets a parcel of its own, since it would leave much of a shared one unused.
   */
  private static final int MAX_SHARED_MESSAGE = 64 << 10;

  /** So that the next message fits too if its subject is a little longer. */
  private static final int ROUNDING = 4 << 10;

  private static final int IDLE_BYTES = 64 << 10;

  /** Smaller changes are not told to the meter, since a parcel may have a single message. */
  private static final long STEP = 64 << 10;

  private final HeapMeter meter;

  /** A list for each power of two. */
  private final @Nullable Parcel[] free = new Parcel[Integer.SIZE];

  private long bytes;

  ParcelPool(HeapMeter meter) {
    this.meter = meter;
  }

  /** A parcel for a message, with room for about as many bytes as are expected. */
  Parcel take(int length, long expected) {
    int size =
        length > MAX_SHARED_MESSAGE
            ? length + ROUNDING - 1 & -ROUNDING
            : 1
                << sizeClass(
                    (int)
                        Math.min(MAX_SHARED_SIZE, Math.max(Math.max(MIN_SIZE, length), expected)));
    Parcel parcel = poll(sizeClass(size));
    return parcel != null && parcel.size() >= length ? parcel : new Parcel(size);
  }

  /** Takes a parcel that is cleared. */
  void give(Parcel parcel) {
    if (bytes + parcel.size() <= meter.limit()) {
      int sizeClass = sizeClass(parcel.size());
      parcel.next(free[sizeClass]);
      free[sizeClass] = parcel;
      count(parcel.size());
    }
  }

  /** Frees all but a few small parcels. */
  void trim() {
    for (int sizeClass = free.length - 1; bytes > IDLE_BYTES; ) {
      if (poll(sizeClass) == null) {
        sizeClass--;
      }
    }
  }

  private @Nullable Parcel poll(int sizeClass) {
    Parcel parcel = free[sizeClass];
    if (parcel != null) {
      free[sizeClass] = parcel.next();
      parcel.next(null);
      count(-parcel.size());
    }
    return parcel;
  }

  private void count(long more) {
    long before = bytes & -STEP;
    bytes += more;
    if ((bytes & -STEP) != before) {
      meter.add((bytes & -STEP) - before);
    }
  }

  private static int sizeClass(int size) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(size - 1);
  }
}
