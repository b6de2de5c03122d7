package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.util.concurrent.CompletionStage;

/**
 * Makes a reload of a plugin a pause for its clients. While the pause lasts, the server keeps the
 * plugin's {@linkplain LastingSink lasting subscriptions}, its lasting offers and its
 * advertisements, even if the plugin ends them or stops. Their messages wait. They have passed
 * permissions, mappings and interceptors, and are not routed again.
 *
 * <p>A pause ends when the next {@code start} of the plugin returns, unless that start has called
 * {@link #begin} too. It also ends when the plugin is removed or stays failed, and after 30
 * seconds. The messages then go, once and in the order of their arrival, to the subscriptions that
 * the plugin has made again in the same account, with the same client name, subject and queue
 * group.
 *
 * <p>The other messages are dropped, as are those that exceed the room: an eighth of the heap, up
 * to 128 MiB, of which an account gets half of what the others leave. Publishers that can wait do
 * so instead, see {@link Backpressure}. The log counts them, and a request that has no other
 * subscriber gets "no responders". Thread: any but that of a sink. Since SPI 1.3.
 */
@Stable
@DoNotImplement
public interface Pause {

  /**
   * Begins the pause, usually in {@code beforeDrain}, or keeps it beyond the running {@code start}.
   * Waits up to a second for the calls into the lasting sinks that are under way.
   */
  void begin();

  /**
   * Ends the pause, if there is one. Blocks until the messages are passed on. While {@code start}
   * runs, it returns at once, and the pause ends only if that start succeeds.
   */
  void end();

  /** Whether messages wait, or are being passed on. */
  boolean isOn();

  /** Completes when the messages are passed on, or at once without a pause. */
  CompletionStage<Void> whenOver();
}
