package io.natrium.spi.session;

import io.natrium.spi.Stable;

/**
 * Takes the messages of a subscription inside the server. The registering method says on which
 * thread it is called.
 */
@Stable
@FunctionalInterface
public interface MessageSink {

  /** Takes a message. It is borrowed until the method returns; {@link Message#copy} keeps it. */
  void onMessage(Message message);

  /**
   * Ends a batch: the messages that one read of a publisher brought have all been passed. A sink
   * that only collects messages hands them on here, once for many. It is called at least once after
   * the last message, on the same thread.
   *
   * @return false if the sink is behind; the publisher then waits for {@link #awaitRoom}
   */
  default boolean onBatchEnd() {
    return true;
  }

  /**
   * Asks for a call when there is room again. Publishers wait a few milliseconds at most, and some
   * cannot wait at all, so a sink also needs a bound of its own, or {@link Backpressure}. Thread:
   * any.
   *
   * @param resume to be run once, on any thread
   * @return false if there is room already; {@code resume} is not run then
   */
  default boolean awaitRoom(Runnable resume) {
    return false;
  }

  /**
   * Name of the stream that keeps the messages, as traces of them show it; empty for none. A stream
   * gets a message once, even if it matches several of its inline subscriptions of one client.
   */
  default String stream() {
    return "";
  }

  /**
   * Whether an inline subscription only watches what is published on this server. Other servers do
   * not learn of it, and a request that nobody else gets has no responders. Since SPI 1.4.
   */
  default boolean isObserver() {
    return false;
  }
}
