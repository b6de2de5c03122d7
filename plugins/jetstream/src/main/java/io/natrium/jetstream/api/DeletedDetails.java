package io.natrium.jetstream.api;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StoredMessages;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the deleted sequences for one stream info. Owner: the shard. */
@NullMarked
final class DeletedDetails implements Preparation {

  private final int max;
  private @Nullable Query<long[]> search;

  DeletedDetails(int max) {
    this.max = max;
  }

  @Override
  public Lookup advance(StoredMessages messages, Waiter waiter) {
    if (search == null) {
      search = messages.deleted(max);
    }
    return search.advance(waiter);
  }

  /** None if it has not run. */
  long[] sequences() {
    return search == null ? new long[0] : search.result();
  }
}
