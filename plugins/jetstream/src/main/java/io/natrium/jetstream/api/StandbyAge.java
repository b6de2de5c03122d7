package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How old the oldest copy of an account is that {@code natrium migrate follow} keeps on standby.
 * The command records a time after each pass, so the age grows when it has died. Immutable.
 *
 * @param incomplete how many copies have no such time
 * @param aside how many copies are set aside
 * @param problem why the last pass failed; empty if it did not
 */
@NullMarked
record StandbyAge(Duration age, long incomplete, long aside, String problem) {
  private static final String STREAM = Standby.LEDGER;
  private static final String SUBJECT = "_NATRIUM.MIGRATION./follow";
  private static final int MAX_BYTES = 4096;

  /** As in the alert NatriumStandbyStale. */
  private static final Duration STALE = Duration.ofMinutes(1);

  /** Empty unless the stream has the command's records, and a readable one of that kind. Blocks. */
  static Optional<StandbyAge> of(AccountStreams streams, StreamConfig stream) {
    if (!stream.name().equals(STREAM)) {
      return Optional.empty();
    }
    return JetStreamDocument.answer(
        streams
            .get(
                STREAM,
                new AccountStreams.Get(0, SUBJECT, "", 0, Long.MAX_VALUE, true),
                stored ->
                    new String(
                        stored.message().buffer(),
                        stored.message().payloadOffset(),
                        Math.min(MAX_BYTES, stored.message().payloadLength()),
                        UTF_8))
            .thenApply(text -> read(JsonObject.read(text))));
  }

  private static StandbyAge read(JsonObject record) {
    Duration age = Duration.between(Instant.parse(record.text("oldest")), WallClock.instant());
    return new StandbyAge(
        Duration.ofNanos(Math.max(0, age.toNanos())),
        record.number("incomplete"),
        record.number("aside"),
        record.text("problem"));
  }

  boolean isStale() {
    return age.compareTo(STALE) > 0;
  }

  void write(JsonOut out) {
    out.name("standby").beginObject().name("age").value(age.toNanos());
    out.name("incomplete").value(incomplete).optional("stale", isStale());
    out.name("aside").value(aside);
    out.optional("problem", problem).endObject();
  }
}
