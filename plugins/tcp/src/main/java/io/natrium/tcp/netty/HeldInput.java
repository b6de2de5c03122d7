package io.natrium.tcp.netty;

import io.natrium.spi.transport.StreamHandler;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/** What a stream and its codec keep of the peer while the handler is paused. Thread: loop. */
final class HeldInput {

  private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(0);
  private Backlog backlog = Backlog.NONE;
  private long told;

  void backlog(Backlog ofCodec) {
    backlog = ofCodec;
  }

  void add(ByteBuf bytes) {
    buffers.add(bytes);
  }

  void addFirst(ByteBuf bytes) {
    buffers.addFirst(bytes);
  }

  boolean hasBuffers() {
    return !buffers.isEmpty();
  }

  /** Whether there is nothing to go on with. */
  boolean isEmpty() {
    return buffers.isEmpty() && !backlog.isReady();
  }

  /** The next buffer. Without one, the codec goes on instead, and the result is null. */
  ByteBuf next() {
    if (buffers.isEmpty()) {
      backlog.readOn();
      return null;
    }
    return buffers.remove();
  }

  /** Whether the handler knows of any bytes, or should. */
  boolean isToBeTold() {
    return told != 0 || !buffers.isEmpty();
  }

  /** Tells the handler how much is kept, if that has changed. */
  void tell(StreamHandler handler) {
    long now = backlog.bytes();
    for (ByteBuf bytes : buffers) {
      now += bytes.readableBytes();
    }
    if (now != told) {
      told = now;
      handler.onHeldBack(now);
    }
  }

  void release() {
    while (!buffers.isEmpty()) {
      buffers.remove().release();
    }
  }
}
