package io.natrium.shared.log.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PinnedFilesTest {
  @TempDir Path store;
  @TempDir Path target;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copiesAFileThatTheServerHasDeleted(boolean canLink) throws IOException {
    try (PinnedFiles pinned = new PinnedFiles(store, Assertions::fail)) {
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
  @EnabledOnOs(OS.LINUX)
  void onlyWarnsIfItCannotTidyUp() throws IOException {
    List<String> warnings = new ArrayList<>();
    try (PinnedFiles pinned = new PinnedFiles(store, warnings::add)) {
      Path folder = store.toFile().listFiles()[0].toPath();
      Path segment = Files.writeString(store.resolve("segment"), "messages");
      pinned.pin(segment);
      pinned.copy(segment, target.resolve("segment"));
      // Not even root can delete files whose paths are too long.
      String half = ("x".repeat(200) + "/").repeat(12);
      Files.createDirectories(target.resolve("deep").resolve(half));
      Path outer = Files.createDirectories(folder.resolve(half));
      Files.move(target.resolve("deep"), outer.resolve("deep"));
      pinned.close();
      Files.move(outer.resolve("deep"), target.resolve("deep"));
    }
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("too long"), warnings::toString);
    assertEquals("messages", Files.readString(target.resolve("segment")));
  }

  @Test
  void removesOnlyWhatAKilledBackupHasLeft() throws IOException {
    Files.createFile(Files.createDirectory(store.resolve("pinned-1")).resolve("PINS"));
    Path unlocked = Files.createDirectory(store.resolve("pinned-" + new UUID(0, 1)));
    Path foreign = Files.createDirectory(store.resolve("pinned-by-hand"));
    PinnedFiles.removeAbandoned(store);
    assertTrue(Files.exists(unlocked), "its backup may be about to lock it");

    Files.setLastModifiedTime(unlocked, FileTime.fromMillis(0));
    Files.setLastModifiedTime(foreign, FileTime.fromMillis(0));
    PinnedFiles.removeAbandoned(store);
    assertArrayEquals(new String[] {"pinned-by-hand"}, store.toFile().list());
  }
}
