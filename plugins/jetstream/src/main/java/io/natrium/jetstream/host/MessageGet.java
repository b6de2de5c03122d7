package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.NextMessage;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.objects.VersionGets;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.Stream;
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

  MessageGet(Stream stream, AccountStreams.Get get) {
    this.stream = stream;
    this.get = get;
    messages = stream.messages().queries();
    boolean searches = get.lastOf().isEmpty() && (get.since() > 0 || !get.nextOf().isEmpty());
    search = searches ? new NextMessage(messages, get.sequence(), get.since(), get.nextOf()) : null;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(!stream.isLatest());
    if (search != null) {
      Lookup found = search.advance(waiter);
      return found == Lookup.FOUND ? read(search.result(), waiter) : found;
    }
    long sequence = get.lastOf().isEmpty() ? get.sequence() : messages.last(get.lastOf());
    return sequence == 0
        ? VersionGets.last(stream.messages(), get.lastOf(), waiter, record)
        : read(sequence, waiter);
  }

  private Lookup read(long sequence, Waiter waiter) {
    ReadResult read = messages.read(sequence, record, waiter);
    // A replica that meets damage stops leading, and the next leader has the message.
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(read != ReadResult.FOUND && !stream.isLatest());
    return read.orFail(sequence);
  }

  /** Valid until the next read on this thread. */
  @Override
  public Record result() {
    return record;
  }
}
