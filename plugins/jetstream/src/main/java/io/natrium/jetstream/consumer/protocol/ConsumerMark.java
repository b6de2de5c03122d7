package io.natrium.jetstream.consumer.protocol;

/**
 * A hash of a consumer's identity within its reply subjects, which tells them from those of other
 * consumers with the same names: in another domain, at another site, or deleted since.
 *
 * <p>Permissions and exports match the names in these subjects, and clients read the numbers, so
 * neither may change. An acknowledgement therefore has the mark as {@link #ZEROS} leading zeros,
 * spread over its five numbers in one of 17,550 ways. The total is fixed, so that a pull's {@code
 * max_bytes} holds the same messages for every consumer. The first number has at least one, by
 * which the kernel and servers of 0.7.0 see that there is a mark. Flow control has {@code _HASH_}
 * before its question.
 *
 * <p>A mark is a long with one byte for each number's zeros. All replicas must compute the same
 * one, whatever their release. Thread: any.
 */
public final class ConsumerMark {

  /** The mark of a subject without leading zeros. */
  public static final long NONE = 0;

  static final int ZEROS = 24;
  static final int NUMBERS = 5;

  private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

  private ConsumerMark() {}

  /**
   * The identity of a consumer. The domain is a part, because sites may start from copies of one
   * store.
   *
   * @param created in ns since 1970
   */
  public static long identity(String domain, long created) {
    return mix(created + GOLDEN_GAMMA * domain.hashCode());
  }

  /** The mark of acknowledgements. Each way to spread the zeros is equally likely. */
  public static long ofAcks(long identity) {
    long mark = 1;
    int index = 0;
    for (int places = ZEROS + NUMBERS - 2; places > 0; places--) {
      if (Math.floorMod(mix(identity + GOLDEN_GAMMA * places), places) < NUMBERS - 1 - index) {
        index++;
      } else {
        mark += withZeros(1, index);
      }
    }
    return mark;
  }

  /** What stands before the question in a subject of flow control. */
  public static String ofFlowControl(long identity) {
    return "_" + (identity >>> Integer.SIZE | 1L << Integer.SIZE) + '_';
  }

  /** The part of a mark that puts zeros before one number. */
  static long withZeros(int zeros, int index) {
    return (long) Math.min(zeros, 0xFF) << Byte.SIZE * index;
  }

  static int zeros(long mark, int index) {
    return (int) (mark >>> Byte.SIZE * index) & 0xFF;
  }

  /** The finalizer of SplitMix64. The JDK does not promise that its generators stay the same. */
  private static long mix(long value) {
    long mixed = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
