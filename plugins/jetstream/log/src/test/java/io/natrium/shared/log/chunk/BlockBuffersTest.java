package io.natrium.shared.log.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BlockBuffersTest {
  private final BlockBuffers buffers = new BlockBuffers(16 << 20);

  @Test
  void shouldHandOutABufferOnceAndEmpty() {
    Bytes used = buffers.take().put(7);
    buffers.give(used);

    assertSame(used, buffers.take());
    assertEquals(0, used.position());
    assertNotSame(used, buffers.take());
  }

  @Test
  void shouldNotDoubleTheBufferOfALargeMessage() {
    byte[] message = new byte[8 << 20];
    Bytes buffer = buffers.take();
    buffer.put(message, 0, message.length);
    assertEquals(9 << 20, buffer.put(7).array().length);
  }

  @Test
  void shouldKeepNoMoreThanItsLimit() {
    byte[] megabyte = new byte[1 << 20];
    for (int i = 0; i < 100; i++) {
      buffers.give(new Bytes(megabyte, 0));
    }

    int kept = 0;
    while (buffers.take().array() == megabyte) {
      kept++;
    }
    assertTrue(kept > 0 && kept <= 16, kept + " MiB");
  }
}
