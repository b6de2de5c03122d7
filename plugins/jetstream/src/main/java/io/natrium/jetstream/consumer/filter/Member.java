package io.natrium.jetstream.consumer.filter;

import io.natrium.jetstream.consumer.state.ConsumerState;

/** A running consumer as its {@link FilterGroup} sees it. Called on the stream's thread. */
public interface Member {

  Upcoming upcoming();

  ConsumerState state();

  /** Whether it is the queue of an MQTT session. */
  boolean isSession();

  /** A message was stored that it waits for. */
  void onStored();

  /** Frees the key of a message that is gone. */
  void onRemoved(long sequence);

  /** Forgets a message that is gone; gives whether it still has to wait for acknowledgements. */
  boolean isFullWithout(long sequence);
}
