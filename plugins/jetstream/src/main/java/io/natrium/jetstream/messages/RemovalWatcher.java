package io.natrium.jetstream.messages;

import org.jspecify.annotations.NullMarked;

/** Sees the messages of a stream just before they are removed. Thread: the shard. */
@NullMarked
@FunctionalInterface
public interface RemovalWatcher {

  /**
   * A message is about to leave its position. A purge of a stream whose index is paged out does not
   * tell of its messages.
   *
   * @param now the time of the shard's round
   */
  void removing(long sequence, long position, long now);
}
