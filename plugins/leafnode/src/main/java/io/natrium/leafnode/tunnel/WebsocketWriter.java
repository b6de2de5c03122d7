package io.natrium.leafnode.tunnel;

import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamHandler;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.Deflater;

/** Puts what a handler sends into the frames of a client. Owned by the loop of the channel. */
final class WebsocketWriter implements Outbound {

  /** So small that a frame has a length of 16 bits, also where compression enlarges it. */
  private static final int PIECE = 1 << 15;

  private static final int SPARE = 1 << 10;

  /** The longest header, and what the mask may reach beyond the payload. */
  private static final int FRAMING = 12;

  private static final int SMALLEST_COMPRESSED = 64;

  /** The bytes at the end of a compressed message that are not sent. */
  private static final int TAIL = 4;

  private final StreamHandler inner;
  private final Random masks;
  private final Deflater deflater;
  private final ByteBuffer[] views = new ByteBuffer[MAX_BUFFERS];
  private final SpareArrays spares;
  private final ByteBuffer small = ByteBuffer.allocate(SPARE).limit(0);

  /** The small one, or a borrowed one until it is sent. */
  private ByteBuffer frame = small;

  private byte[] pong;

  /** Makes a writer; {@code masks} is null for frames without a mask. */
  WebsocketWriter(StreamHandler inner, Random masks, boolean deflates, SpareArrays spares) {
    this.inner = inner;
    this.masks = masks;
    this.deflater = deflates ? new Deflater(Deflater.BEST_SPEED, true) : null;
    this.spares = spares;
  }

  /** Answers the latest ping with the next frame. */
  void pong(byte[] payload) {
    pong = payload;
  }

  @Override
  public int gather(ByteBuffer[] into) {
    if (!frame.hasRemaining()) {
      nextFrame();
    }
    return HttpTunnel.offer(frame, into);
  }

  private void nextFrame() {
    if (pong != null) {
      put(WebsocketReader.PONG, pong, pong.length);
      pong = null;
      return;
    }
    byte[] piece = spares.take(PIECE);
    int length = takePiece(piece);
    if (deflater != null && length >= SMALLEST_COMPRESSED) {
      byte[] deflated = spares.take(PIECE + SPARE);
      deflater.setInput(piece, 0, length);
      int size = deflater.deflate(deflated, 0, PIECE + SPARE, Deflater.SYNC_FLUSH);
      deflater.reset();
      put(WebsocketReader.COMPRESSED | WebsocketReader.BINARY, deflated, size - TAIL);
      spares.give(deflated);
    } else if (length > 0) {
      put(WebsocketReader.BINARY, piece, length);
    }
    spares.give(piece);
  }

  private int takePiece(byte[] piece) {
    int count = inner.outbound().gather(views);
    int length = 0;
    for (int i = 0; i < count; i++) {
      int taken = Math.min(views[i].remaining(), PIECE - length);
      views[i].get(piece, length, taken);
      views[i] = null;
      length += taken;
    }
    if (length > 0) {
      inner.outbound().written(length);
    }
    return length;
  }

  private void put(int kind, byte[] payload, int length) {
    frame = FRAMING + length <= SPARE ? small : ByteBuffer.wrap(spares.take(FRAMING + length));
    frame.clear().put((byte) (WebsocketReader.FINAL | kind));
    frame.put(
        (byte)
            ((masks == null ? 0 : WebsocketReader.MASKED)
                | Math.min(length, WebsocketReader.LENGTH_16)));
    if (length >= WebsocketReader.LENGTH_16) {
      frame.putChar((char) length);
    }
    if (masks == null) {
      frame.put(payload, 0, length);
    } else {
      int mask = masks.nextInt();
      frame.putInt(mask).put(payload, 0, length);
      for (int at = frame.position() - length; at < frame.position(); at += Integer.BYTES) {
        frame.putInt(at, frame.getInt(at) ^ mask);
      }
    }
    frame.flip();
  }

  @Override
  public void written(long bytes) {
    frame.position(frame.position() + (int) bytes);
    if (frame != small && !frame.hasRemaining()) {
      spares.give(frame.array());
      frame = small;
    }
  }

  @Override
  public long pending() {
    return inner.outbound().pending() + frame.remaining() + (pong == null ? 0 : 1);
  }

  /** Frees the memory outside the heap. */
  void end() {
    if (deflater != null) {
      deflater.end();
    }
  }
}
