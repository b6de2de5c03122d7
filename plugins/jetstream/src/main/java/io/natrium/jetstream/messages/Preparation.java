package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import org.jspecify.annotations.NullMarked;

/** The lookups that a request needs before it is answered. Runs on the shard. */
@FunctionalInterface
@NullMarked
public interface Preparation {

  /** For a request that needs none. */
  Preparation NONE = (messages, waiter) -> Lookup.FOUND;

  /** Goes on. It is called again for as long as it is pending, with the same arguments. */
  Lookup advance(StoredMessages messages, Waiter waiter);
}
