package io.natrium.spi.memory;

import io.natrium.spi.Preview;
import io.natrium.spi.Stable;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Byte arrays to borrow while a message passes, so that an idle connection needs no buffer of its
 * own and a busy one allocates none. The arrays that wait here are a {@linkplain
 * HeapMeter.Kind#CACHE cache}. Whoever keeps an array beyond a read counts it.
 *
 * <p>Thread: any. Threads seldom share a lock.
 *
 * @since 1.4
 */
@Stable
public final class SpareArrays {

  private static final int STRIPES = 64;

  /** The lengths are a little above round ones, so that a round payload fits with its subject. */
  private static final int[] LENGTHS = lengths(1 << 8, 1 << 20);

  /** How many longer kinds may stand in for a length: those up to twice as long. */
  private static final int SUBSTITUTES = 4;

  private final HeapMeter meter;
  private final Stripe[] stripes = new Stripe[STRIPES];

  SpareArrays(HeapMeter meter) {
    this.meter = meter;
    Arrays.setAll(stripes, index -> new Stripe());
    meter.onExcess(() -> trim(true));
  }

  private static int[] lengths(int least, int most) {
    int[] lengths = new int[4 * Integer.numberOfTrailingZeros(most / least) + 1];
    Arrays.setAll(lengths, index -> (least << index / 4) / 16 * (17 + index % 4 * 4));
    return lengths;
  }

  /** An array of at least so many bytes, with any content. Allocates one if none is spare. */
  public byte[] take(int least) {
    int found = Arrays.binarySearch(LENGTHS, least);
    int kind = found < 0 ? -found - 1 : found;
    if (kind == LENGTHS.length) {
      return new byte[least];
    }
    byte[] spare = stripe().take(kind);
    return spare == null ? new byte[LENGTHS[kind]] : spare;
  }

  /**
   * Takes back an array from {@link #take}, once. Nobody may read or write it afterwards. An array
   * that is never given back is left to the garbage collector.
   */
  public void give(byte[] array) {
    int kind = Arrays.binarySearch(LENGTHS, array.length);
    if (kind >= 0) {
      assert overwrite(array);
      stripe().give(kind, array);
    }
  }

  /** With assertions on, a use after {@link #give} finds nonsense at once. */
  private static boolean overwrite(byte[] array) {
    Arrays.fill(array, (byte) '#');
    return true;
  }

  private Stripe stripe() {
    return stripes[(int) Thread.currentThread().threadId() & STRIPES - 1];
  }

  /** Frees the arrays that nobody has needed since the last call. */
  @Preview
  public void trim() {
    trim(false);
  }

  private void trim(boolean all) {
    for (Stripe stripe : stripes) {
      stripe.trim(all);
    }
  }

  /** The arrays of one length, the warmest first. Guarded by its stripe. */
  private static final class Shelf {
    private final ArrayDeque<byte[]> arrays = new ArrayDeque<>(2);

    /** The fewest arrays since the last trim. */
    private int fewest;
  }

  /** The arrays of the threads with one hash. */
  private final class Stripe {
    private final @Nullable Shelf[] shelves = new Shelf[LENGTHS.length];
    private long kept;

    /**
     * The most that was kept since the last trim, so that steady traffic leaves the meter alone.
     */
    private long counted;

    synchronized byte @Nullable [] take(int kind) {
      for (int at = kind; at <= kind + SUBSTITUTES && at < shelves.length; at++) {
        Shelf shelf = shelves[at];
        if (shelf != null && !shelf.arrays.isEmpty()) {
          shelf.fewest = Math.min(shelf.fewest, shelf.arrays.size() - 1);
          kept -= LENGTHS[at];
          return shelf.arrays.removeFirst();
        }
      }
      return null;
    }

    synchronized void give(int kind, byte[] array) {
      long more = kept + array.length - counted;
      if (more > 0) {
        if (more > meter.free() || !meter.tryAdd(more)) {
          return;
        }
        counted += more;
      }
      Shelf shelf = shelves[kind];
      if (shelf == null) {
        shelf = new Shelf();
        shelves[kind] = shelf;
      }
      shelf.arrays.addFirst(array);
      kept += array.length;
    }

    synchronized void trim(boolean all) {
      for (int kind = 0; kind < shelves.length; kind++) {
        Shelf shelf = shelves[kind];
        if (shelf != null) {
          for (int left = all ? shelf.arrays.size() : shelf.fewest; left > 0; left--) {
            kept -= shelf.arrays.removeLast().length;
          }
          shelf.fewest = shelf.arrays.size();
          shelves[kind] = shelf.fewest == 0 ? null : shelf;
        }
      }
      meter.add(kept - counted);
      counted = kept;
    }
  }
}
