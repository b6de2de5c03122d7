package io.natrium.shared.log.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PinnedFilesTest {
  @TempDir Path store;
  @TempDir Path target;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copiesAFileThatTheServerHasDeleted(boolean canLink) throws IOException {
    try (PinnedFiles pinned = new PinnedFiles(store)) {
      if (!canLink) {
        Files.createFile(store.toFile().listFiles()[0].toPath().resolve("link-0"));
      }
      Files.createFile(store.resolve("STORE"));
      Path segment = Files.writeString(store.resolve("segment"), "messages");
      pinned.pin(segment);
      Files.delete(segment);
      PinnedFiles.removeAbandoned(store);
      pinned.copy(segment, target.resolve("segment"));
    }
    assertEquals("messages", Files.readString(target.resolve("segment")));
    assertArrayEquals(new String[] {"STORE"}, store.toFile().list());
  }

  @Test
  void removesOnlyWhatAKilledBackupHasLeft() throws IOException {
    Files.createFile(Files.createDirectory(store.resolve("pinned-1")).resolve("PINS"));
    Files.createDirectory(store.resolve("pinned-by-hand"));
    PinnedFiles.removeAbandoned(store);
    assertArrayEquals(new String[] {"pinned-by-hand"}, store.toFile().list());
  }
}
