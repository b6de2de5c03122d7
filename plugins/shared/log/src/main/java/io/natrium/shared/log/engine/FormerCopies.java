package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds what is left in the files of a message that has moved to an archive, so that an erasure
 * reaches that too. Owner: the log's thread.
 */
final class FormerCopies {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** The lowest sequence of each stream in the first bytes of a segment. */
  private record Scanned(long size, Map<Long, Long> lowest) {}

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final Shredding shredding;
  private final Map<Segment, Scanned> scanned = new WeakHashMap<>();

  FormerCopies(StoreFiles files, Segments segments, Chunks chunks, Shredding shredding) {
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.shredding = shredding;
  }

  /** Has the copies overwritten soon. Reads the segments that may have one. */
  void erase(long stream, long sequence) {
    for (ChunkFile file : chunks.files().values()) {
      if (mayHave(file, stream, sequence)) {
        chunks.erase(file);
      }
    }
    for (Segment segment : segments.order()) {
      Scanned known = scanned.get(segment);
      Long lowest = known == null ? null : known.lowest().get(stream);
      if (lowest == null ? known == null || known.size() != segment.size() : lowest <= sequence) {
        try {
          scan(segment, stream, sequence);
        } catch (IOException e) {
          LOG.error("Segment {} may keep a copy of an erased message: {}", segment, e.toString());
        }
      }
    }
  }

  /** A file forgets its chunks without live messages, so any of those may have had it. */
  private static boolean mayHave(ChunkFile file, long stream, long sequence) {
    long known = 0;
    for (Chunk chunk : file.chunks) {
      ChunkDescriptor sealed = chunk.descriptor;
      if (sealed.stream() == stream && sealed.first() <= sequence && sequence <= sealed.last()) {
        return true;
      }
      known += sealed.length();
    }
    return known < file.size;
  }

  private void scan(Segment segment, long stream, long sequence) throws IOException {
    Map<Long, Long> lowest = new HashMap<>();
    Record record = new Record();
    RecordScanner.Receiver receiver =
        new RecordScanner.Receiver() {
          @Override
          public void record(long offset, byte[] bytes, int at, int length) {
            if (RecordFormat.isMessage(bytes, at)) {
              RecordFormat.read(bytes, at, length, record);
              lowest.merge(record.stream(), record.sequence(), Math::min);
              if (record.stream() == stream
                  && record.sequence() == sequence
                  && segment.dead().contains(offset)) {
                shredding.erase(new Erasure(segment, offset));
              }
            }
          }

          @Override
          public void lost() {
            // the scrub reports damage
          }
        };
    Journal.Segment source = new Journal.Segment(segment.number, segment.size());
    new RecordScanner(files.of(segment), source, 0, files.directory().secret(), receiver)
        .run(0, segment.before, segment.last());
    scanned.put(segment, new Scanned(segment.size(), lowest));
  }
}
