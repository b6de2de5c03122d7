package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.NextMessage;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.objects.LastGet;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds and reads the message of a get through the API. Owner: the shard. */
@NullMarked
final class MessageGet implements Query<Record> {

  private final Stream stream;
  private final MessageQueries messages;
  private final AccountStreams.Get get;
  private final Record record = new Record();

  /** Null if the request names a sequence or the last message of a subject. */
  private final @Nullable NextMessage search;

  private final @Nullable LastGet last;

  MessageGet(Stream stream, AccountStreams.Get get) {
    this.stream = stream;
    this.get = get;
    messages = stream.messages().queries();
    last = get.lastOf().isEmpty() ? null : new LastGet(stream.messages(), get.lastOf(), record);
    boolean searches = get.lastOf().isEmpty() && (get.since() > 0 || !get.nextOf().isEmpty());
    search = searches ? new NextMessage(messages, get.sequence(), get.since(), get.nextOf()) : null;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(!get.allowsStale() && !stream.isLatest());
    Lookup found;
    try {
      found = find(waiter);
    } catch (ApiException unreadable) {
      ErrorCode.CLUSTER_NOT_AVAILABLE.when(!stream.isLatest());
      throw unreadable;
    }
    // A replica that meets damage stops leading, and the next leader has the message.
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(
        found != Lookup.FOUND && !get.allowsStale() && !stream.isLatest());
    if (found == Lookup.FOUND) {
      messages.readers().meter().spend(WorkMeter.sending(1, record.message().payloadLength()));
    }
    return found;
  }

  private Lookup find(Waiter waiter) {
    if (last != null) {
      return last.advance(waiter);
    }
    Lookup found = search == null ? Lookup.of(get.sequence() != 0) : search.advance(waiter);
    long sequence = search == null ? get.sequence() : search.result();
    return found == Lookup.FOUND ? messages.get(sequence, record, waiter).orFail(sequence) : found;
  }

  /** Valid until the next read on this thread. */
  @Override
  public Record result() {
    return record;
  }
}
