package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SandboxFolderTest {

  @TempDir Path parent;

  private SandboxFolder used() throws IOException {
    SandboxFolder folder = SandboxFolder.in(parent).orElseThrow();
    Files.createDirectory(folder.store());
    return folder;
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void deletesOnlyWhatAKilledServerHasLeft() throws IOException {
    Path foreign = Files.createDirectories(parent.resolve("other").resolve("store"));
    Path link = Files.createSymbolicLink(parent.resolve("natrium-sandbox-1"), foreign.getParent());
    SandboxFolder running = used();
    SandboxFolder killed = used();
    killed.claim().close();

    used().delete();

    assertFalse(Files.exists(killed.root()));
    assertTrue(Files.exists(running.store()));
    assertTrue(Files.exists(link.resolve("store")));
    running.delete();
    assertFalse(Files.exists(running.root()));
  }

  @Test
  void givesNoneWhereNoDirectoryCanBeMade() throws IOException {
    assertEquals(Optional.empty(), SandboxFolder.in(Files.createFile(parent.resolve("file"))));
  }
}
