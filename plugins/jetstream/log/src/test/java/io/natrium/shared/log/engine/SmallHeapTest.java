package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.spi.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A small heap makes a sealing cut its chunks short. Merges must end all the same. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SmallHeapTest {
  private static final int SETTLED_MILLIS = 10_000;

  @ParameterizedTest
  @CsvSource({"1, NONE, 4", "1, NONE, 7", "2, NONE, 7", "1, ZSTD, 7", "2, ZSTD, 10", "5, NONE, 7"})
  void comesToRest(int streamCount, Codec codec, int quarterSegments, @TempDir Path directory)
      throws Exception {
    SealedStore store = new SealedStore(directory.resolve("store"));
    SteppedWorkers workers = new SteppedWorkers(store, TestLogs.chunks(false));
    store.codec = codec;
    store.resources =
        new JournalLog.Resources(
            TestLogs.chunks(false),
            new DiskBudget(() -> -1),
            workers,
            1 << 20,
            MemoryBudget.of(1L << 40),
            (long) quarterSegments * SealedStore.SEGMENT / 4,
            workers::now,
            0);
    ModelStreams streams = store.open();
    LongStream.rangeClosed(1, streamCount).forEach(stream -> streams.create(stream, 1_000_000));
    workers.commit();
    for (int commit = 0; commit < 20; commit++) {
      LongStream.range(0, 100).forEach(number -> streams.publish(1 + number % streamCount));
      workers.commit();
    }
    workers.pass(SETTLED_MILLIS);
    List<Path> files = store.files("chunks");
    workers.pass(SETTLED_MILLIS);

    assertEquals(files, store.files("chunks"));
    assertTrue(streams.moves > 1000 && streams.moves < 4 * 2000, streams.moves + " moves");
    store.assertOpensAs(streams.state());
    workers.pass(SETTLED_MILLIS);
    store.close();
  }
}
