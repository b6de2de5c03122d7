package io.natrium.shared.log;

/**
 * A second stream number for data that one server keeps beside a stream and never replicates. Its
 * records are messages to the log, so they outlive checkpoints until they are released. They have
 * no subject, their own ascending sequences, and the encryption key of their stream. A shadow has
 * no state record. Thread: any.
 */
public final class ShadowStream {

  private static final long FLAG = 0x8000_0000L;
  private static final long FOOTERS = FLAG | 0x4000_0000L;

  private ShadowStream() {}

  /** The number of the shadow of a stream. */
  public static long of(long stream) {
    return stream | FLAG;
  }

  /** The number of a second shadow, which has the footers of the stream's archived chunks. */
  public static long footersOf(long stream) {
    return stream | FOOTERS;
  }

  /** Whether a number is that of a second shadow. */
  public static boolean isOfFooters(long number) {
    return (number & FOOTERS) == FOOTERS;
  }

  /** Whether a number is that of a shadow. */
  public static boolean isShadow(long number) {
    return (number & FLAG) != 0;
  }

  /** The stream that a shadow belongs to; any other number is returned as it is. */
  public static long owner(long number) {
    return isShadow(number) ? number & ~FOOTERS : number;
  }
}
