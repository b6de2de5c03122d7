package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import org.jspecify.annotations.NullMarked;

/** A search that may take several rounds, and keeps its position between them. Owner: the shard. */
@NullMarked
public interface Query<T> {

  /** Does a slice of the work. The waiter is resumed if that leaves it {@link Lookup#PENDING}. */
  Lookup advance(Waiter waiter);

  /** The answer, once {@link #advance} is no longer pending. */
  T result();

  /** Stops following the stream. One that is only dropped does so when it is collected. */
  default void close() {}
}
