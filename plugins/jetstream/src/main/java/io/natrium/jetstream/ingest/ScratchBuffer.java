package io.natrium.jetstream.ingest;

import io.natrium.spi.session.Message;
import java.lang.ref.WeakReference;

/**
 * An array in which the streams of a shard assemble one message at a time. A large one is held
 * weakly between two rounds, since soft references would fill the heap. Owner: the shard.
 */
public final class ScratchBuffer {

  /** What a flyweight points at between two messages, so that it keeps no large array alive. */
  public static final byte[] NONE = {};

  private static final int SMALL = 8 << 10;
  private static final int MAX_SPARE = 256 << 10;

  private final Message message = new Message();
  private byte[] small = NONE;
  private WeakReference<byte[]> large = new WeakReference<>(NONE);

  /**
   * A message without ranges, on an array of at least a length with any content. It is valid until
   * the next call, and at most until the end of the round.
   */
  public Message of(int length) {
    return message.wrap(array(length));
  }

  void release() {
    message.wrap(NONE);
  }

  private byte[] array(int length) {
    if (length <= SMALL) {
      small = small.length < length ? new byte[Math.min(SMALL, 2 * length)] : small;
      return small;
    }
    byte[] bytes = large.get();
    if (bytes == null || bytes.length < length) {
      bytes = new byte[length + Math.min(length / 4, MAX_SPARE)];
      large = new WeakReference<>(bytes);
    }
    return bytes;
  }
}
