package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unexpected throwable reaches the owner of the log, and nothing is stored behind it. */
class FailStopTest {

  @TempDir private Path directory;

  private static JournalProvider failingChunks(Runnable failure) {
    return new JournalProvider() {
      @Override
      public String kind() {
        return "failing";
      }

      @Override
      public Journal open(Path folder, long segmentSize) throws IOException {
        return new ForwardingJournal(new ChunkJournals().open(folder, segmentSize)) {
          @Override
          public long append(ByteBuffer batch) {
            failure.run();
            return 0;
          }
        };
      }
    };
  }

  private static void assertStops(SealedStore store, String message, Executable work)
      throws IOException {
    StoreError error = assertThrows(StoreError.class, work);
    assertTrue(error.getMessage().startsWith(message), error.getMessage());
    assertSame(error, assertThrows(StoreError.class, store.streams.log::commit));
    store.streams.log.abort();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldStopWhenASealingThrows(boolean isError) throws IOException {
    try (SealedStore store = new SealedStore(directory)) {
      JournalLog.Resources sound = store.resources;
      store.resources =
          TestLogs.resources(
              failingChunks(
                  () -> {
                    if (isError) {
                      throw new OutOfMemoryError("as the test wants");
                    }
                    throw new IllegalStateException("as the test wants");
                  }),
              Runnable::run);
      assertStops(store, "cannot seal", () -> store.fill(1, 20_000));
      store.resources = sound;
      store.open().verify();
      assertEquals(0, store.streams.losses);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 9})
  void shouldStopAndKeepItsMessagesWhenAnUnknownPositionIsReleased(int slot) throws Exception {
    try (SealedStore store = new SealedStore(directory)) {
      ModelStreams streams = store.fill(1, 3);
      assertStops(
          store,
          slot == 0 ? "cannot trust the state of the log" : "cannot release a message",
          () -> streams.log.release(Position.of(slot, 4, 1 << 20)));
      store.assertOpensAs(streams.state());
    }
  }

  @Test
  void shouldStopWhenACheckpointThrows() throws Exception {
    try (SealedStore store = new SealedStore(directory)) {
      ModelStreams streams = store.fill(1, 1);
      streams.onCheckpoint =
          () -> {
            throw new IllegalStateException("as the test wants");
          };
      assertStops(
          store,
          "cannot write a checkpoint",
          () -> {
            for (int i = 1; i <= 20_000; i++) {
              streams.publish(1);
              if (i % 100 == 0) {
                store.commit();
              }
            }
          });
      store.assertOpensAs(streams.state());
    }
  }
}
