package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.util.List;

/** Writes and reads what is purged. */
final class PurgeRecord {

  private PurgeRecord() {}

  static boolean isAll(String filter) {
    return filter.isEmpty() || filter.equals(">");
  }

  /** Makes a record of a purge, whose result has the ticket. */
  static Record write(AccountStreams.Purge purge, Record into, long stream, long ticket, long now) {
    Packed packed = new Packed();
    packed.put(purge.subject().getBytes(UTF_8));
    packed.put(purge.before());
    packed.put(purge.keep());
    into.set(RecordType.PURGED, stream, ticket, now);
    into.message().wrap(packed.bytes()).subject(0, 0).headers(0, 0);
    into.message().payload(0, packed.position());
    return into;
  }

  static AccountStreams.Purge read(Record stored) {
    Message message = stored.message();
    Packed packed = new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
    return new AccountStreams.Purge(
        new String(packed.getBlock(), UTF_8), packed.get(), packed.get());
  }

  /**
   * Whether it is the purge of a subject whose result nobody waits for, as of an object's chunks.
   */
  static boolean isDeferrable(Record stored) {
    AccountStreams.Purge purge = read(stored);
    return stored.sequence() == 0
        && purge.before() == 0
        && purge.keep() == 0
        && !isAll(purge.subject());
  }

  /** Puts a purge into effect and gives the number of messages. */
  static long apply(Record stored, StreamMessages messages) {
    AccountStreams.Purge purge = read(stored);
    String filter = purge.subject();
    long before = purge.before();
    long keep = purge.keep();
    if (before == 1) {
      return 0;
    }
    if (isDeferrable(stored)) {
      messages.purgeInSlices(filter, messages.lastSequence() + 1);
      return 0;
    }
    boolean isAll = isAll(filter);
    if (isAll && (keep == 0 || before > 0)) {
      return messages.purgeBefore(before == 0 ? messages.lastSequence() + 1 : before);
    }
    return messages.purge(
        isAll ? List.of() : List.of(filter), before == 0 ? Long.MAX_VALUE : before, keep);
  }
}
