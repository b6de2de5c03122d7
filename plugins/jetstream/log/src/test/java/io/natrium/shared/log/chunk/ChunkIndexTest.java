package io.natrium.shared.log.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkIndexTest {
  private static final int COUNT = 30_000;

  /** The guess limits how many indexes are loaded at once. */
  @ParameterizedTest
  @CsvSource({"NONE,1", "NONE,100", "NONE,30000", "S2,30000", "ZSTD,30000"})
  void shouldGuessAtLeastHalfOfItsHeap(Codec codec, int subjects) throws IOException {
    Bytes file = new Bytes();
    ChunkWriter writer =
        new ChunkWriter(
            1,
            codec,
            null,
            any -> false,
            new Frames(),
            (bytes, length) -> file.put(bytes, 0, length));
    for (int i = 0; i < COUNT; i++) {
      writer.add(i + 1, 1000L * i, Message.of("s.tenant." + i % subjects, "", null, new byte[0]));
    }
    ChunkDescriptor chunk = writer.finish();
    ChunkReader.Input input =
        (offset, into, length) -> {
          System.arraycopy(file.array(), offset, into, 0, length);
          return length;
        };

    ChunkIndex index = new ChunkReader(chunk, input, null, new Frames()).index(any -> false);

    assertEquals(subjects, index.subjects().size());
    long guess = ChunkIndex.guessHeapBytes(chunk);
    long real = index.heapBytes();
    assertTrue(real >= 40L * subjects && guess >= real / 2, guess + " for " + real);
  }
}
