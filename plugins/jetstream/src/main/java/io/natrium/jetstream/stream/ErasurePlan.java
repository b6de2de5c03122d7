package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.objects.ObjectContents;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What an erasure removes from one stream.
 *
 * @param filters in the order in which they are purged
 * @param messages how many they matched when the plan was made
 */
@NullMarked
public record ErasurePlan(List<String> filters, long messages) {

  /** Makes a plan, in several rounds if need be. Owner: the shard. */
  public static final class Search {
    private final MessageQueries queries;
    private final ObjectContents contents;
    private @Nullable MessageCount count;
    private @Nullable ErasurePlan plan;

    public Search(Stream stream, List<String> filters) {
      queries = stream.messages().queries();
      contents = new ObjectContents(stream.config(), stream.messages(), filters);
    }

    /** Goes on; the waiter is resumed if it is still pending. */
    public Lookup advance(Waiter waiter) {
      if (count == null) {
        if (contents.advance(waiter) == Lookup.PENDING) {
          return Lookup.PENDING;
        }
        count = queries.count(0, queries.filter(contents.filters()));
      }
      if (count.advance(ReadQueue.SLICE_STEPS, waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      plan = new ErasurePlan(contents.filters(), count.value());
      count.close();
      return Lookup.FOUND;
    }

    public ErasurePlan plan() {
      return Objects.requireNonNull(plan);
    }
  }
}
