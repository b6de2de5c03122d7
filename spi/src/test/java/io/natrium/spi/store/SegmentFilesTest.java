package io.natrium.spi.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentFilesTest {

  @TempDir Path folder;

  private void beginFirst(String name) throws IOException {
    Path file = folder.resolve(name);
    try (SegmentFiles files = new SegmentFiles(folder);
        FileChannel writer = FileChannel.open(file, CREATE, WRITE)) {
      files.begin(1, file, writer);
    }
  }

  @Test
  void shouldFindASegmentAtTheNextStart() throws IOException {
    beginFirst(SegmentFiles.name(1, "mine"));
    try (SegmentFiles files = new SegmentFiles(folder)) {
      assertEquals(1, files.last());
    }
  }

  @Test
  void shouldRefuseAFileThatTheNextStartWouldNotFind() {
    assertThrows(IllegalArgumentException.class, () -> beginFirst(SegmentFiles.name(1, ".mine")));
    assertThrows(IllegalArgumentException.class, () -> beginFirst(SegmentFiles.name(2, "mine")));
  }
}
