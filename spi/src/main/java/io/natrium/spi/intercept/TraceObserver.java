package io.natrium.spi.intercept;

import io.natrium.spi.Stable;

/**
 * Gets the message traces of all accounts, and has further messages traced without changing them.
 *
 * <p>Thread: those of publishers, several at a time; must not block.
 */
@Stable
public interface TraceObserver {

  /**
   * Whether the server traces a message for this observer alone. The server still leaves out
   * messages without the sampled flag.
   *
   * @param traceparent value of that header as the client sent it; may be malformed
   */
  boolean samples(String account, String traceparent);

  /**
   * Takes a complete trace: one that it sampled, or one that a client or an account asked for.
   *
   * @param document the JSON of a message trace in UTF-8, without the field {@code server}; the
   *     observer may keep it
   */
  void onTrace(byte[] document);
}
