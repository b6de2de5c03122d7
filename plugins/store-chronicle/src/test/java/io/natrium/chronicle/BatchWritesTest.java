package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BatchWritesTest {
  private final byte[] file = new byte[10];
  private int callsLeft = Integer.MAX_VALUE;
  private final BatchWrites writes = new BatchWrites(this::writeTwoBytes);

  private int writeTwoBytes(ByteBuffer bytes, long offset) throws IOException {
    if (callsLeft-- <= 0) {
      throw new IOException("No space left on device");
    }
    int length = Math.min(2, bytes.remaining());
    bytes.get(file, (int) offset, length);
    return length;
  }

  private static ByteBuffer batch(String digits) {
    ByteBuffer batch = ByteBuffer.allocate(digits.length());
    digits.chars().forEach(digit -> batch.put((byte) (digit - '0')));
    return batch.flip();
  }

  @Test
  void clearsAFailedBatchBeforeItWritesBehindIt() throws IOException {
    writes.write(batch("111"), 0);
    ByteBuffer refused = batch("22222");
    callsLeft = 2;
    assertThrows(IOException.class, () -> writes.write(refused, 3));
    assertEquals(0, refused.position());

    callsLeft = 1;
    assertThrows(IOException.class, () -> writes.write(batch("33"), 8));
    assertArrayEquals(batch("1110022000").array(), file);

    callsLeft = Integer.MAX_VALUE;
    writes.write(batch("44"), 8);
    assertArrayEquals(batch("1110000044").array(), file);
  }
}
