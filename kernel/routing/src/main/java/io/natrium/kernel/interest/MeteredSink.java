package io.natrium.kernel.interest;

import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;

/**
 * A sink whose calls are timed once for several messages in a row. Thread: any, several at a time.
 */
public interface MeteredSink extends MessageSink {

  /** Begins a row of messages; gives the argument of {@link #leave}. */
  long enter();

  void pass(Message message);

  void leave(long entered);

  @Override
  default void onMessage(Message message) {
    long entered = enter();
    try {
      pass(message);
    } finally {
      leave(entered);
    }
  }
}
