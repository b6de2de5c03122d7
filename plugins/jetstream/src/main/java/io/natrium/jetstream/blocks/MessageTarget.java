package io.natrium.jetstream.blocks;

import io.natrium.spi.session.Message;
import java.io.IOException;

/** Takes the messages of a stream, ascending. */
@FunctionalInterface
public interface MessageTarget {

  /**
   * Takes a message.
   *
   * @param time when it was stored, in ns since 1970
   * @param message borrowed for the call
   */
  void message(long sequence, long time, Message message) throws IOException;
}
