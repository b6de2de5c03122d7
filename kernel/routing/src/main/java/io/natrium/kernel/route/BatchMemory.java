package io.natrium.kernel.route;

import io.natrium.spi.memory.SpareArrays;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lends arrays until the end of a batch, and then takes all of them back, whoever ends it. So
 * nothing that is idle holds a message. Owned like the fan-out.
 */
@NullMarked
public final class BatchMemory {

  /** Has an array until the end of the batch. */
  public interface Borrower {

    /** Drops all references to its arrays. Called once for each. */
    void onTakenBack();
  }

  private final SpareArrays spares;
  private byte[] @Nullable [] arrays = new byte[4][];
  private @Nullable Borrower[] borrowers = new Borrower[4];
  private int count;
  private int pins;

  BatchMemory(SpareArrays spares) {
    this.spares = spares;
  }

  /** An array with any content. Those that the borrower has already stay valid. */
  public byte[] lend(int least, Borrower borrower) {
    if (count == arrays.length) {
      arrays = Arrays.copyOf(arrays, count * 2);
      borrowers = Arrays.copyOf(borrowers, count * 2);
    }
    byte[] array = spares.take(least);
    arrays[count] = array;
    borrowers[count++] = borrower;
    return array;
  }

  /**
   * Keeps the arrays valid until {@link #unpin}. Code that is called while a message passes, such
   * as a sink, may end a batch of the same loop.
   */
  public void pin() {
    pins++;
  }

  public void unpin() {
    pins--;
  }

  boolean isPinned() {
    return pins > 0;
  }

  void takeBack() {
    while (count > 0) {
      count--;
      Borrower borrower = borrowers[count];
      byte[] array = arrays[count];
      borrowers[count] = null;
      arrays[count] = null;
      if (borrower != null && array != null) {
        borrower.onTakenBack();
        spares.give(array);
      }
    }
  }
}
