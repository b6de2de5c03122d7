package io.natrium.jetstream.replica;

import io.natrium.shared.log.Packed;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The checksums of the messages that one replica has in a range of sequences. The replica may have
 * applied entries while it read them. Immutable.
 *
 * @param replica tells it from a later replica of the stream in the same run of its server
 * @param applied no later entry had taken effect at the end of the read
 * @param last the last sequence of the stream
 * @param end of the range
 * @param checksums by sequence; never {@link #ABSENT}, and negative for an archived message
 */
@NullMarked
public record RangeChecksums(
    long replica, long applied, long last, long end, NavigableMap<Long, Long> checksums) {
  public static final long ABSENT = 0;

  static final int MAX_MESSAGES = 2048;

  /** The checksums for another server. */
  public byte[] pack() {
    Packed to = new Packed();
    long previous = 0;
    for (Map.Entry<Long, Long> each : checksums.entrySet()) {
      to.put(each.getKey() - previous);
      to.putSigned(each.getValue());
      previous = each.getKey();
    }
    return to.toArray();
  }

  /** Reads what {@link #pack} gave. */
  public static NavigableMap<Long, Long> unpack(byte[] packed) {
    NavigableMap<Long, Long> checksums = new TreeMap<>();
    Packed from = new Packed(packed, 0, packed.length);
    long sequence = 0;
    for (int left = MAX_MESSAGES; left > 0 && from.hasMore(); left--) {
      sequence += from.get();
      checksums.put(sequence, from.getSigned());
    }
    return checksums;
  }
}
