package io.natrium.mqtt.stream;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the copy of an application's stream begins. A date holds even if the stream is created
 * again, so a sequence is used only where the dates of the stream would give another start.
 * Immutable.
 *
 * @param date with a sequence above 1, when the stream that has this sequence was created.
 *     JetStream keeps the date of such a source, and starts at the sequence.
 * @param sequence the first one, 0 to begin at the date
 */
record SourceStart(Instant date, long sequence) {
  private static final Logger LOG = LoggerFactory.getLogger(SourceStart.class);
  private static final Duration MAX_SKEW = Duration.ofSeconds(5);
  private static final String DATE = "opt_start_time";
  private static final String SEQUENCE = "opt_start_seq";

  /** Finds the start for a subscription, which is new or has begun before the stream was known. */
  static CompletionStage<SourceStart> find(
      StreamApi api, String stream, Instant since, boolean isNew) {
    CompletionStage<SourceStart> found =
        api.fromLeader("STREAM.INFO." + stream)
            .thenCompose(
                info -> {
                  Instant there = info.has("ts") ? instant(info, "ts") : since;
                  return isNew
                      ? atEnd(api, info, since, there)
                      : CompletableFuture.completedStage(
                          new SourceStart(since, since.isAfter(there.plus(MAX_SKEW)) ? 1 : 0));
                });
    return found.exceptionally(
        failure -> {
          LOG.debug("Unable to compare the clock with that of stream {}", stream, failure);
          return new SourceStart(since, 0);
        });
  }

  private static CompletionStage<SourceStart> atEnd(
      StreamApi api, JsonObject info, Instant since, Instant there) {
    long last = info.object("state").number("last_seq");
    Instant date = since.isBefore(there) && since.isAfter(there.minus(MAX_SKEW)) ? since : there;
    CompletionStage<JsonObject> get =
        api.request(
            "STREAM.MSG.GET." + info.object("config").text("name"),
            out -> out.name("start_time").value(there.toString()));
    return StreamApi.unless(ApiError.NO_MESSAGE, get)
        .thenApply(found -> found.filter(it -> it.object("message").number("seq") <= last))
        .thenApply(
            ahead ->
                ahead.isPresent()
                    ? new SourceStart(instant(info, "created"), last + 1)
                    : new SourceStart(date, 0));
  }

  /** Whether a source's start would skip the first messages of a stream that is created again. */
  static boolean canBeOutdated(JsonObject source) {
    return source.number(SEQUENCE) > 1;
  }

  /** Gives the source, which begins at the first message if its sequence is a former stream's. */
  static CompletionStage<JsonObject> renew(StreamApi api, JsonObject source) {
    if (!canBeOutdated(source)) {
      return CompletableFuture.completedStage(source);
    }
    return api.fromLeader("STREAM.INFO." + source.text("name"))
        .thenApply(
            info ->
                isOutdated(source, info)
                    ? new SourceStart(instant(info, "created"), 1).applyTo(source.members())
                    : source)
        .exceptionally(
            failure -> {
              LOG.debug("Unable to check the start in stream {}", source.text("name"), failure);
              return source;
            });
  }

  /** A source that 0.5.0 has added has no date beside its sequence. */
  private static boolean isOutdated(JsonObject source, JsonObject info) {
    return source.has(DATE)
        ? !instant(source, DATE).equals(instant(info, "created"))
        : source.number(SEQUENCE) > info.object("state").number("last_seq") + 1;
  }

  private static Instant instant(JsonObject json, String name) {
    return OffsetDateTime.parse(json.text(name)).toInstant();
  }

  /** Of two sources of one stream, the first unless the other has an earlier date. */
  static JsonObject earlier(JsonObject first, JsonObject other) {
    return first.number(SEQUENCE) == 0
            && first.has(DATE)
            && instant(other, DATE).isBefore(instant(first, DATE))
        ? other
        : first;
  }

  /** Gives the configuration of a source with this start. */
  JsonObject applyTo(Map<String, ?> source) {
    Map<String, Object> fields = new LinkedHashMap<>(source);
    fields.put(DATE, date.toString());
    fields.put(SEQUENCE, sequence);
    return new JsonObject(fields);
  }
}
