package io.natrium.mqtt.stream;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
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
 * @param sequence the first one, 0 to begin at the date
 */
record SourceStart(Instant date, long sequence) {
  private static final Logger LOG = LoggerFactory.getLogger(SourceStart.class);
  private static final Duration MAX_SKEW = Duration.ofSeconds(5);

  /** Finds the start for a subscription, which is new or has begun before the stream was known. */
  static CompletionStage<SourceStart> find(
      StreamApi api, String stream, Instant since, boolean isNew) {
    CompletionStage<SourceStart> found =
        api.fromLeader("STREAM.INFO." + stream)
            .thenCompose(
                info -> {
                  Instant there =
                      info.has("ts") ? OffsetDateTime.parse(info.text("ts")).toInstant() : since;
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
        .thenApply(ahead -> new SourceStart(date, ahead.isPresent() ? last + 1 : 0));
  }

  SourceStart orEarlier(SourceStart other) {
    return sequence == 0 && other.date.isBefore(date) ? other : this;
  }

  /** The field of the source's configuration. */
  Map.Entry<String, Object> field() {
    return sequence == 0
        ? Map.entry("opt_start_time", date.toString())
        : Map.entry("opt_start_seq", sequence);
  }
}
