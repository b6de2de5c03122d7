package io.natrium.shared.log.read;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.journal.ChunkJournals;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache keeps as much of the log's end as its readers need. */
class TailTest {
  private static final int MEGABYTE = 1 << 20;

  private SealedStore store;
  private ModelStreams streams;
  private long next = 1;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    store = new SealedStore(directory);
    store.segmentSize = 64 * MEGABYTE;
    store.resources =
        new JournalLog.Resources(
            new ChunkJournals(), new DiskBudget(() -> -1), Runnable::run, 64 * MEGABYTE, 1 << 30);
    streams = store.fill(1, 1);
    streams.log.read(position(1), new Record());
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  @Test
  void keepsLittleForAReaderThatKeepsUp() throws Exception {
    assertEquals(0, follow(6 * MEGABYTE, 0));

    assertFalse(streams.log.isCached(position(next * 3 / 4)));
    assertTrue(streams.log.isCached(position(1)), "what was loaded stays");
  }

  @Test
  void growsUntilAReaderThatLagsMissesNothing() throws Exception {
    assertTrue(follow(10 * MEGABYTE, 3 * MEGABYTE) > 0);
    assertEquals(0, follow(4 * MEGABYTE, 3 * MEGABYTE));
  }

  /** Publishes some bytes, and reads each message so far behind. Returns the misses. */
  private int follow(long bytes, long lag) throws Exception {
    int misses = 0;
    Record record = new Record();
    for (long end = offset(last()) + bytes; offset(last()) < end; ) {
      for (int i = 0; i < 500; i++) {
        streams.publish(1);
      }
      store.commit();
      for (; next <= last() && offset(next) + lag <= offset(last()); next++) {
        boolean fitsAPage = Position.size(position(next)) <= SegmentReads.OVERLAP;
        misses += fitsAPage && !streams.log.isCached(position(next)) ? 1 : 0;
        streams.log.read(position(next), record);
        assertArrayEquals(
            ModelStreams.payload(1, next, ModelStreams.length(1, next)),
            record.message().payload());
      }
    }
    return misses;
  }

  private long last() {
    return streams.streams.get(1L).last;
  }

  private long offset(long sequence) {
    return Position.offset(position(sequence));
  }

  private long position(long sequence) {
    return streams.streams.get(1L).positions.get(sequence);
  }
}
