package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZerosAheadTest {
  private static final int PIECE = 64 << 10;

  private long capacity = PIECE / 2;
  private long written;

  private int write(ByteBuffer bytes, long offset) throws IOException {
    assertEquals(written, offset);
    int length = (int) Math.min(bytes.remaining(), capacity - written);
    if (length == 0) {
      throw new IOException("No space left on device");
    }
    bytes.position(bytes.position() + length);
    written += length;
    return length;
  }

  @ParameterizedTest
  @CsvSource({"600, 128", "8192, 512", "30000, 1024"})
  void writesFewerZerosAheadOfSmallerBatches(int batch, int kibibytes) throws IOException {
    capacity = 1L << 40;
    new ZerosAhead(this::write, 0, () -> capacity).reserve(PIECE, batch, batch);
    assertEquals(PIECE + 1024L * kibibytes, written);
  }

  @Test
  void skipsOnlyTheWholePagesOfALargeBatch() throws IOException {
    capacity = 1L << 40;
    ZerosAhead zeros = new ZerosAhead(this::write, 0, () -> capacity);
    written = PIECE;
    zeros.skipTo(PIECE + 100);
    zeros.fill(PIECE + 200, 0);
    zeros.skipTo(PIECE + 300); // going back would overwrite a batch
    zeros.fill(PIECE + 400, 0);
    assertEquals(PIECE + ZerosAhead.PAGE, written);
  }

  @Test
  void offersNothingOfAPieceThatAFullDiskHasCutShort() throws IOException {
    ZerosAhead zeros = new ZerosAhead(this::write, 0, () -> capacity - written);
    assertThrows(IOException.class, () -> zeros.reserve(PIECE, PIECE, 100));
    assertThrows(IOException.class, () -> zeros.reserve(100, 100, 100));
    capacity = 4 * PIECE;
    zeros.reserve(100, 100, 100);
    assertEquals(PIECE, written, "no more than is needed, on a disk that is nearly full");
  }
}
