package io.natrium.shared.log.loss;

import io.natrium.shared.log.chunk.Bytes;
import java.util.Map;

/**
 * What a recovery can tell of damage without a key. The streams work out from it what they have
 * lost.
 *
 * @param maxRecords how many records it can have taken
 * @param gaps of each stream, the sequences between its messages before and behind damage. The last
 *     gap ends at {@link Long#MAX_VALUE} if no message follows
 * @param lastSequences of the streams that should be there
 * @param isExact whether those were {@linkplain LastSequences noted} after the damaged records were
 *     written. Otherwise they are those of the messages that are left
 * @param isInherited whether a release without reports has filled the quarantine, and was the last
 *     to run
 */
public record Damage(
    Extent extent,
    long maxRecords,
    Map<Long, Sequences> gaps,
    Map<Long, Long> lastSequences,
    boolean isExact,
    boolean isInherited) {

  /** What is lost at worst, in ascending order. The order is part of the file format. */
  public enum Extent {
    /** Messages that the checkpoint counts. */
    MESSAGES,
    /** Records of any type behind the checkpoint. */
    RECORDS,
    /** A file or its end, or both copies of a part of the checkpoint. */
    UNKNOWN
  }

  /** Whether the newest messages of a stream may be lost. */
  public boolean mayHaveTakenEndOf(long stream) {
    Sequences own = gaps.get(stream);
    return extent != Extent.MESSAGES && own != null && own.last() == Long.MAX_VALUE;
  }

  /** The sequences up to a stream's last one that may have been in the damaged places. */
  public Sequences suspects(long stream, long last) {
    Sequences suspects = new Sequences();
    gaps.getOrDefault(stream, new Sequences())
        .forEach(
            (from, end) -> {
              long to = Math.min(end, last);
              // The rest of a longer gap was in segments that are sealed or deleted.
              suspects.add(Math.max(from, to - maxRecords + 1), to);
              if (from > 1) {
                suspects.add(from, Math.min(to, from + maxRecords - 1));
              }
            });
    return suspects;
  }

  void write(Bytes to) {
    to.put(extent.ordinal()).put(maxRecords);
    CheckedFile.putSequences(to, gaps);
    CheckedFile.putNumbers(to, lastSequences);
    to.put(isExact ? 1 : 0).put(isInherited ? 1 : 0);
  }

  static Damage read(Bytes from) {
    return new Damage(
        Extent.values()[from.getInt()],
        from.get(),
        CheckedFile.getSequences(from),
        CheckedFile.getNumbers(from),
        from.get() == 1,
        from.get() == 1);
  }
}
