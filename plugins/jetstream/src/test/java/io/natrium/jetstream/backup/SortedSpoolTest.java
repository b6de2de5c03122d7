package io.natrium.jetstream.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedSpoolTest {

  @TempDir Path folder;

  @Test
  void shouldGiveEntriesInOrderFromTheHeapAndFromTheFile() throws IOException {
    Random random = new Random(1);
    TreeMap<Long, byte[]> expected = new TreeMap<>();
    try (SortedSpool spool = new SortedSpool(folder)) {
      for (int i = 0; i < 6000 || !expected.isEmpty(); i++) {
        if (i < 6000 && i % 5 != 4) {
          long sequence = random.nextLong(SortedSpool.NONE);
          byte[] entry = new byte[1 + random.nextInt(2000)];
          random.nextBytes(entry);
          expected.put(sequence, entry);
          spool.add(sequence, entry);
        } else {
          assertEquals(expected.firstKey(), spool.first());
          assertArrayEquals(expected.pollFirstEntry().getValue(), spool.remove());
        }
      }
      assertEquals(SortedSpool.NONE, spool.first());
    }
  }

  @Test
  void shouldNeedItsFolderOnlyBeyondItsBuffer() throws IOException {
    try (SortedSpool spool = new SortedSpool(folder.resolve("missing"))) {
      spool.add(1, new byte[1000]);
      assertThrows(IOException.class, () -> spool.add(2, new byte[1 << 20]));
    }
  }
}
