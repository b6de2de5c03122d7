package io.natrium.shared.log.loss;

import io.natrium.shared.log.chunk.Bytes;
import java.util.Map;
import java.util.Optional;

/**
 * The last sequence of each stream that has no other replica. It is noted outside the journal, so
 * that a start can tell what damage at the end of a stream has taken.
 *
 * @param batch all batches up to this one were applied
 */
public record LastSequences(long batch, Map<Long, Long> byStream) {

  /** Reads what {@link #bytes} gave; empty if it is absent or damaged. */
  public static Optional<LastSequences> of(byte[] bytes) {
    return CheckedFile.open(bytes)
        .map(from -> new LastSequences(from.get(), CheckedFile.getNumbers(from)));
  }

  public byte[] bytes() {
    Bytes to = new Bytes().put(batch);
    CheckedFile.putNumbers(to, byStream);
    return CheckedFile.seal(to);
  }
}
