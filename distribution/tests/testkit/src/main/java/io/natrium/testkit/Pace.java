package io.natrium.testkit;

/**
 * Holds a reader to 5 MB a second. It counts from its start, so a reader that the machine has
 * delayed catches up. A server sees a slower reader as one that takes nothing, since a full socket
 * takes bytes again only when a megabyte or so is free.
 */
public final class Pace {

  private static final long NANOS_PER_BYTE = 200;

  private final long start = System.nanoTime();

  /** Waits until the reader may have read so many bytes in all. */
  public void awaitTimeOf(long bytes) {
    Await.until("the bytes are due", () -> System.nanoTime() - start >= bytes * NANOS_PER_BYTE);
  }
}
