package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import org.jspecify.annotations.NullMarked;

/**
 * A count of the chosen messages from a sequence on, which may take several rounds. It follows the
 * changes of the stream until it is closed. Owner: the shard.
 */
@NullMarked
public interface MessageCount {

  /** Counts for about so many steps. The waiter is resumed if it is still pending. */
  Lookup advance(long maxSteps, Waiter waiter);

  /**
   * The number of messages at the moment when {@link #advance} has returned {@link Lookup#FOUND}.
   */
  long value();

  /** Stops following the stream. */
  void close();
}
