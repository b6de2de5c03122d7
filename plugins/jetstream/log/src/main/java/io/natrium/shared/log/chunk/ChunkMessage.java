package io.natrium.shared.log.chunk;

import io.natrium.spi.session.Message;

/** A flyweight for a message of a chunk. Belongs to one thread. */
public final class ChunkMessage {
  private static final byte[] NONE = {};

  final Bytes cursor = new Bytes();
  private final Message message = new Message();
  long sequence;
  long time;

  /** Sets the sequence and the time, and returns the message to point at the rest. */
  public Message set(long newSequence, long nanos) {
    sequence = newSequence;
    time = nanos;
    return message;
  }

  public long sequence() {
    return sequence;
  }

  /** Nanoseconds since 1970. */
  public long time() {
    return time;
  }

  /** Subject, headers and payload, borrowed from the block. */
  public Message message() {
    return message;
  }

  /** Lets go of the block, which its cache may give up. */
  public void release() {
    cursor.wrap(NONE, 0);
    message.wrap(NONE);
  }
}
