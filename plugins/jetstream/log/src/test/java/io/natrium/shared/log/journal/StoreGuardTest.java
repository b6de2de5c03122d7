package io.natrium.shared.log.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreGuardTest {
  private static final String FIRST = "journal/0000000001.seg";

  private final StoreGuard guard = new StoreGuard();
  @TempDir Path store;
  private Journal journal;

  @BeforeEach
  void open() throws IOException {
    Files.createFile(store.resolve("LOCK"));
    Files.createFile(store.resolve("KEYS"));
    journal =
        guard
            .around(new FileJournals())
            .open(Files.createDirectory(store.resolve("journal")), 1 << 16);
    append();
  }

  @AfterEach
  void close() throws IOException {
    journal.close();
  }

  private long append() throws IOException {
    return journal.append(UTF_8.encode("batch"));
  }

  private void assertLost(String part) {
    guard.inspect();
    assertTrue(guard.loss().orElseThrow().startsWith(store.resolve(part) + " was"));
    assertThrows(IOException.class, this::append);
    assertThrows(IOException.class, journal::force);
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", FIRST, "LOCK", "KEYS"})
  void staysStoppedWhenAMissingPartReturns(String part) throws IOException {
    Path away = Files.move(store.resolve(part), store.resolve("away"));
    assertLost(part);
    Files.move(away, store.resolve(part));
    assertLost(part);
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", FIRST, "LOCK", "KEYS"})
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "Windows has no file keys, which tell a copy from its original")
  void noticesACopyBeforeTheNextFile(String part) throws IOException {
    journal.roll();
    Files.copy(Files.move(store.resolve(part), store.resolve("away")), store.resolve(part));
    assertThrows(IOException.class, this::append);
    assertFalse(Files.exists(store.resolve("journal/0000000002.seg")));
    assertLost(part);
  }

  @Test
  void noticesAnOlderCopyThatIsWrittenOverABusySegment() throws IOException {
    byte[] older = Files.readAllBytes(store.resolve(FIRST));
    journal.append(UTF_8.encode("a batch".repeat(8)));
    guard.inspect();
    Files.write(store.resolve(FIRST), older);
    append();
    assertLost(FIRST);
  }

  @Test
  void looksForABatchThatMayBeWrittenBehindOnlyOnceItIsForced() throws IOException {
    byte[] older = Files.readAllBytes(store.resolve(FIRST));
    journal.allowWriteBehind(true);
    journal.append(UTF_8.encode("a batch".repeat(8)));
    Files.write(store.resolve(FIRST), older);
    guard.inspect();
    assertEquals(Optional.empty(), guard.loss());
    journal.force();
    assertLost(FIRST);
  }

  @Test
  void acceptsTheChangesOfTheStoreItself() throws IOException {
    long position = append();
    guard.inspect();
    journal.overwrite(position, ByteBuffer.allocate(5));
    guard.inspect();
    journal.roll();
    append();
    journal.delete(1);
    guard.inspect();
    assertEquals(Optional.empty(), guard.loss());
  }
}
