package io.natrium.jetstream.direct;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.MessageReader;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the messages of a {@code multi_last} get. The answer shows one moment, so after waiting
 * for any of them it chooses again. Owner: the shard.
 */
@NullMarked
final class MultiLast implements Query<long[]> {

  static final int MAX_SUBJECTS = 1024;

  private enum Phase {
    CHOOSING,
    LOADING,
    CHOOSING_AGAIN
  }

  private final MessageQueries messages;
  private final MessageReader reader;
  private final DirectRequest request;
  private final StoredMessages.Filter filter;
  private @Nullable Query<Long> behindTime;

  /** Whether {@link #upTo} is final. Otherwise it is the end of the stream, and moves with that. */
  private boolean isBounded;

  private Phase phase = Phase.CHOOSING;
  private @Nullable Query<long[]> search;
  private long upTo;
  private long[] lasts = {};

  /** The messages that will be sent, and how many of them have been loaded. */
  private long[] wanted = {};

  private int loaded;

  MultiLast(MessageQueries messages, MessageReader reader, DirectRequest request) {
    this.messages = messages;
    this.reader = reader;
    this.request = request;
    filter = messages.filter(request.multiLast());
    upTo = request.upToSequence();
    isBounded = upTo != 0;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    if (phase == Phase.LOADING) {
      if (load(waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      search = null;
      phase = Phase.CHOOSING_AGAIN;
    }
    Lookup chosen = choose(waiter);
    if (chosen != Lookup.FOUND || phase == Phase.CHOOSING_AGAIN || lasts.length > MAX_SUBJECTS) {
      return chosen;
    }
    wanted =
        LongStream.of(lasts)
            .filter(sequence -> sequence >= request.sequence())
            .limit(request.batch() > 0 ? request.batch() : Long.MAX_VALUE)
            .toArray();
    phase = Phase.LOADING;
    return load(waiter);
  }

  private Lookup choose(Waiter waiter) {
    if (!isBounded && findEnd(waiter) == Lookup.PENDING) {
      return Lookup.PENDING;
    }
    if (search == null) {
      search = messages.lastsUpTo(filter, this::upTo, MAX_SUBJECTS + 1);
    }
    Lookup found = search.advance(waiter);
    if (found != Lookup.PENDING) {
      lasts = search.result();
    }
    return found;
  }

  private Lookup findEnd(Waiter waiter) {
    upTo = messages.lastSequence();
    if (request.upToTime().isEmpty()) {
      return Lookup.ABSENT;
    }
    if (behindTime == null) {
      behindTime = messages.firstBehind(Timestamp.nanos(request.upToTime().get()));
    }
    Lookup found = behindTime.advance(waiter);
    if (found != Lookup.PENDING) {
      upTo = behindTime.result() - 1;
      isBounded = found == Lookup.FOUND;
      behindTime = null;
    }
    return found;
  }

  private Lookup load(Waiter waiter) {
    for (; loaded < wanted.length; loaded++) {
      if (reader.prefetch(wanted[loaded], waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
    }
    return Lookup.FOUND;
  }

  /** The sequence up to which the messages were chosen. */
  long upTo() {
    return upTo;
  }

  /** The messages, ascending; one more than {@link #MAX_SUBJECTS} if there are too many. */
  @Override
  public long[] result() {
    return lasts;
  }
}
