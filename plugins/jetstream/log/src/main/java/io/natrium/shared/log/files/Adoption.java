package io.natrium.shared.log.files;

import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.journal.AdoptingJournal.Range;
import java.util.ArrayList;
import java.util.List;

/**
 * What is special about a chunk file that was a segment.
 *
 * @param checksumKey what the checksums of its records are mixed with
 * @param overhead bytes that a copy of its messages would save, roughly
 * @param foreign where it still has checkpoints and other records than its stream's messages
 */
public record Adoption(int checksumKey, long overhead, List<Range> foreign) {
  /** Gives each key the same stored length, so that a simulation repeats exactly. */
  private static final long KEY_PADDING = 1L << Integer.SIZE;

  static Adoption read(Bytes from) {
    int checksumKey = from.getInt();
    long overhead = from.get();
    List<Range> foreign = new ArrayList<>();
    for (int left = from.getInt(); left > 0; left--) {
      foreign.add(new Range(from.get(), from.getInt()));
    }
    return new Adoption(checksumKey, overhead, List.copyOf(foreign));
  }

  void write(Bytes to) {
    to.put(KEY_PADDING | Integer.toUnsignedLong(checksumKey)).put(overhead).put(foreign.size());
    foreign.forEach(range -> to.put(range.offset()).put(range.length()));
  }

  Adoption cleared() {
    return new Adoption(checksumKey, overhead, List.of());
  }
}
