package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Parcel;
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

  private final long maxBytes;

  /** A list for each power of two. */
  private final @Nullable Parcel[] free = new Parcel[Integer.SIZE];

  private long bytes;

  ParcelPool(long maxBytes) {
    this.maxBytes = maxBytes;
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
    if (bytes + parcel.size() <= maxBytes) {
      int sizeClass = sizeClass(parcel.size());
      parcel.next(free[sizeClass]);
      free[sizeClass] = parcel;
      bytes += parcel.size();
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
      bytes -= parcel.size();
    }
    return parcel;
  }

  private static int sizeClass(int size) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(size - 1);
  }
}
