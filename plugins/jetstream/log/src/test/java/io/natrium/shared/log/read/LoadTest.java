package io.natrium.shared.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owner of a log never reads a file for a message that it has asked to be loaded. */
class LoadTest {

  private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
  private final FaultyJournals disk = new FaultyJournals(new FileJournals());
  private final Record record = new Record();
  private SealedStore store;
  private ModelStreams streams;
  private int loaded;

  @BeforeEach
  void fill(@TempDir Path directory) throws Exception {
    store = new SealedStore(directory);
    store.journals = disk;
    store.resources =
        new JournalLog.Resources(
            disk.chunks(), new DiskBudget(() -> -1), reads::add, 2 << 20, 1 << 30);
    streams = store.fill(1, 4000);
  }

  @AfterEach
  void end() throws IOException {
    store.close();
  }

  private long position(long sequence) {
    return streams.streams.get(1L).positions.get(sequence);
  }

  private boolean load(long sequence) {
    return streams.log.load(position(sequence), () -> loaded++);
  }

  private void finishReads() {
    while (!reads.isEmpty()) {
      reads.remove().run();
      store.owner.run();
    }
  }

  private void assertReadsWithoutDisk(long sequence) throws IOException {
    disk.fail(FaultyJournals.Fault.READ);
    streams.log.read(position(sequence), record);
    disk.heal();
    assertEquals(sequence, record.sequence());
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 3999})
  void loadsOnceForAllWhoWait(long sequence) throws Exception {
    assertEquals(sequence == 5, Position.isInChunk(position(sequence)));
    assertFalse(load(sequence));
    assertFalse(load(sequence));
    assertFalse(streams.log.isCached(position(sequence)));
    assertEquals(1, reads.size());

    finishReads();

    assertEquals(2, loaded);
    assertTrue(load(sequence) && streams.log.isCached(position(sequence)));
    assertReadsWithoutDisk(sequence);
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 3999})
  void reportsAFailedLoadOnceAndThenLoadsAgain(long sequence) throws Exception {
    disk.fail(FaultyJournals.Fault.READ);
    assertFalse(load(sequence));
    finishReads();
    disk.heal();

    assertTrue(load(sequence));
    IOException failure =
        assertThrows(IOException.class, () -> streams.log.read(position(sequence), record));
    assertFalse(failure instanceof CorruptRecordException);
    assertFalse(load(sequence));
    finishReads();
    assertReadsWithoutDisk(sequence);
  }

  @Test
  void learnsTheSizeOfALargeMessageFromTheTableBeforeItLoadsIt() throws Exception {
    long large = 4001;
    Message message = Message.of("large", null, null, new byte[100_000]);
    streams.log.add(new Record().set(RecordType.MESSAGE, 1, large, 1).with(message));
    store.commit();
    while (!Position.isInChunk(position(large))) {
      streams.publish(1);
      store.commit();
    }

    assertEquals(List.of(1, 2), List.of(loadsWithoutLength(5), loadsWithoutLength(large)));
    assertEquals(100_000, record.message().payloadLength());
  }

  private int loadsWithoutLength(long sequence) throws IOException {
    long known = position(sequence);
    long position = Position.inChunk(Position.chunk(known), Position.ordinal(known), 0);
    int loads = 0;
    for (; !streams.log.load(position, () -> {}); loads++) {
      finishReads();
    }
    streams.log.read(position, record);
    assertEquals(sequence, record.sequence());
    return loads;
  }

  @Test
  void lendsNoArrayOfTheCacheToAReader() throws Exception {
    Record other = new Record();
    streams.log.read(position(5), record);
    streams.log.read(position(2000), other);

    assertSame(record.message().buffer(), other.message().buffer());
  }

  @Test
  void dropsThePageOfAnErasedMessageFromTheCache() throws Exception {
    long erased = position(3999);
    streams.log.read(erased, record);
    assertTrue(streams.log.isCached(erased));

    streams.erase(1, 3999);
    for (int i = 0; i < 2000 && streams.log.isCached(erased); i++) { // until a checkpoint
      streams.publish(1);
      store.commit();
    }

    assertFalse(streams.log.isCached(erased));
  }

  @Test
  void readsAheadOfAReplay() throws Exception {
    int waits = 0;
    for (long sequence = 1; sequence <= 4000; sequence++) {
      for (; !load(sequence); waits++) {
        finishReads();
      }
      assertReadsWithoutDisk(sequence);
      finishReads();
    }
    int files = store.files("chunks").size() + store.files("journal").size();
    assertTrue(waits <= 5 * files, waits + " waits in " + files + " files");
  }

  @Test
  void keepsNewMessagesInMemoryForAReaderThatKeepsUp() throws Exception {
    load(4000);
    finishReads();
    for (long sequence = 4001; sequence <= 4040; sequence++) {
      streams.publish(1);
      store.commit();
      assertTrue(load(sequence) || ModelStreams.length(1, sequence) > 4000, "message " + sequence);
      finishReads();
    }
  }
}
