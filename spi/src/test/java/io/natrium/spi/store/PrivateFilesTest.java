package io.natrium.spi.store;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX modes")
class PrivateFilesTest {
  private static final byte[] SECRET = {1, 2, 3};

  @TempDir Path folder;

  private static Path chmod(String mode, Path path) throws IOException {
    return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
  }

  private static String mode(Path path) throws IOException {
    return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") % (1 << 12));
  }

  private Path directory(String mode, String name) throws IOException {
    return chmod(mode, Files.createDirectory(folder.resolve(name)));
  }

  private Path file(String name) throws IOException {
    return chmod("644", Files.write(folder.resolve(name), SECRET));
  }

  @Test
  void createsEverythingForItsOwnerAlone() throws IOException {
    chmod("775", folder);
    Path inner = PrivateFiles.createDirectories(folder.resolve("a/b"));
    assertEquals("700", mode(inner));
    assertEquals("700", mode(inner.getParent()));
    assertEquals("700", mode(PrivateFiles.createDirectory(folder.resolve("c"))));
    Path written = PrivateFiles.write(folder.resolve("d"), SECRET, CREATE_NEW);
    assertEquals("600", mode(written));
    assertThrows(
        FileAlreadyExistsException.class, () -> PrivateFiles.write(written, SECRET, CREATE_NEW));
    Path copy = PrivateFiles.copy(file("open"), folder.resolve("copy"));
    assertEquals("600", mode(copy));
    assertArrayEquals(SECRET, Files.readAllBytes(copy));
    assertEquals("775", mode(folder));
  }

  @Test
  void passesOnTheRightsOfAGroupWithinAClosedDirectory() throws IOException {
    chmod("770", folder);
    String allowed = mode(Files.createFile(folder.resolve("plain"))).substring(0, 2) + "0";
    assertEquals(allowed, mode(PrivateFiles.write(folder.resolve("file"), SECRET)));
    assertEquals("700", mode(PrivateFiles.createDirectories(folder.resolve("backup"))));
    chmod("700", folder);
    assertEquals(allowed, mode(PrivateFiles.createGroupFile(folder.resolve("queue"))));
  }

  @Test
  void takesOnlyTheRightsOfOthers() throws IOException {
    Path store = directory("2775", "store");
    String before = mode(store);
    Path journal = directory("755", "store/journal");
    Path segment = file("store/journal/1.seg");
    assertTrue(PrivateFiles.restrict(store));
    assertEquals(before.replace("775", "770"), mode(store));
    assertEquals("750", mode(journal));
    assertEquals("640", mode(segment));
    assertTrue(PrivateFiles.restrict(folder.resolve("absent")));
  }

  @Test
  void closesADirectoryOnlyIfItIsNotShared() throws IOException {
    Path[] all = {directory("755", "own"), directory("755", "mixed"), directory("1777", "sticky")};
    Path foreign = file("mixed/notes");
    Files.createSymbolicLink(folder.resolve("sticky/link.jwt"), foreign);
    for (Path directory : all) {
      Path own = file(directory.getFileName() + "/a.jwt");
      PrivateFiles.restrict(directory, name -> name.endsWith(".jwt"));
      assertEquals("640", mode(own));
    }
    assertEquals("750", mode(all[0]));
    assertEquals("755", mode(all[1]));
    assertEquals("1777", mode(all[2]));
    assertEquals("644", mode(foreign));
  }

  @Test
  void doesWithoutModes() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      Path directory = PrivateFiles.createDirectories(zip.getPath("/a/b"));
      assertArrayEquals(
          SECRET, Files.readAllBytes(PrivateFiles.write(directory.resolve("c"), SECRET)));
      assertTrue(PrivateFiles.restrict(directory));
    }
  }
}
