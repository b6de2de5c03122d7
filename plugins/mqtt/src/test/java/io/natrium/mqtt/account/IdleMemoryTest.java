package io.natrium.mqtt.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.message.PublishEncoder;
import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

class IdleMemoryTest {

  @Test
  void shouldFreeAnEncoderOnlyWhenItWasIdle() {
    Encoders encoders = new Encoders();
    PublishEncoder first = encoders.mine().packets();
    encoders.trim();
    assertSame(first, encoders.mine().packets());
    encoders.trim();
    encoders.trim();
    assertNotSame(first, encoders.mine().packets());
  }

  @Test
  void shouldKeepSmallArraysButNoLargeMessage() throws PacketException {
    LoopMemory memory = new LoopMemory();
    byte[] small = compose(memory, 100).buffer();
    memory.release();
    assertSame(small, compose(memory, 100).buffer());

    Message live = compose(memory, 1 << 20);
    Message stored = memory.message().stored(live);
    memory.release();
    assertEquals(
        0, live.buffer().length + stored.buffer().length + memory.properties().bytes().length);
  }

  private static Message compose(LoopMemory memory, int length) throws PacketException {
    PacketReader in = new PacketReader().on(new byte[length], 0, length);
    memory.properties().read(in);
    memory.message().compose(0x30, new byte[] {'a'}, 0, 1, memory.properties(), null, in);
    return memory.message().live();
  }
}
