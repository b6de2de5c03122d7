package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSystemProbeTest {
  @TempDir Path folder;

  @Test
  void knowsWhereMappedFilesAreUnsafe() {
    for (String type : List.of("btrfs", "zfs", "nfs4", "cifs", "fuse.sshfs", "ReFS")) {
      assertTrue(FileSystemProbe.flawOfType(type).orElseThrow().startsWith(type));
    }
    for (String type : List.of("ext4", "xfs", "tmpfs", "overlay", "NTFS", "")) {
      assertEquals(Optional.empty(), FileSystemProbe.flawOfType(type));
    }
  }

  @Test
  void findsThatHardLinksAreMissingAndLeavesNothing() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      assertTrue(
          FileSystemProbe.flaw(zip.getPath("/new/store")).orElseThrow().contains("hard links"));
      try (Stream<Path> left = Files.list(zip.getPath("/"))) {
        assertEquals(List.of(), left.toList());
      }
    }
  }
}
