package io.natrium.jetstream.objects;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.LastMessage;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds and reads the last message of a subject, which may have wildcards or be the name of an
 * object's versions. Owner: the shard.
 */
@NullMarked
public final class LastGet implements Query<Record> {
  private final StreamMessages messages;
  private final String subject;
  private final Record record;
  private final LastMessage search;

  public LastGet(StreamMessages messages, String subject, Record into) {
    this.messages = messages;
    this.subject = subject;
    record = into;
    search = messages.queries().findLast(messages.queries().filter(List.of(subject)));
  }

  @Override
  public Lookup advance(Waiter waiter) {
    Lookup found =
        switch (search.advance(waiter)) {
          case PENDING -> Lookup.PENDING;
          case ABSENT -> VersionGets.last(messages, subject, waiter, record);
          case FOUND ->
              messages.queries().get(search.result(), record, waiter).orFail(search.result());
        };
    if (found != Lookup.PENDING) {
      search.close();
    }
    return found;
  }

  /** Valid until the next read on this thread. */
  @Override
  public Record result() {
    return record;
  }
}
