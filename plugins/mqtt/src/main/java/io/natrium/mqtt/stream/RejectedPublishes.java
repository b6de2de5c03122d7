package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The dead-letter stream for publishes that their stream will never take, and whose devices cannot
 * be told so. It is created for the first one, and drops its oldest. Thread: any.
 */
@NullMarked
public final class RejectedPublishes {

  /** The name of the stream. */
  public static final String STREAM = "$MQTT_rejects";

  private static final long MAX_BYTES = 32 << 20;

  /** Bytes that the stream needs beside a message. */
  private static final long SLACK = 64 << 10;

  private final StreamApi api;
  private final AtomicLong count = new AtomicLong();

  /** Makes it; the stream need not exist. */
  public RejectedPublishes(StreamApi api) {
    this.api = api;
  }

  /** How many this server has stored. */
  public long count() {
    return count.get();
  }

  /** Stores a publish, with the name of the stream that has refused it and its reason. */
  public CompletionStage<?> store(Message publish, String stream, String reason) {
    String prefix = "$MQTT.rejects." + api.domain().token();
    byte[] named = HeaderBlock.with(HeaderBlock.of(publish), "Nats-Stream", stream);
    byte[] headers =
        HeaderBlock.with(
            new String(named, ISO_8859_1), "Natrium-Reason", reason.replaceAll("\\p{Cntrl}", " "));
    long room = publish.buffer().length + SLACK;
    return StreamApi.unless(ApiError.STREAM_NOT_FOUND, api.request("STREAM.INFO." + STREAM))
        .thenCompose(info -> info.map(it -> widen(it, room)).orElseGet(() -> create(prefix, room)))
        .thenCompose(
            open -> api.store(STREAM, prefix + publish.subject(), headers, publish.payload()))
        .thenRun(count::incrementAndGet);
  }

  private CompletionStage<JsonObject> widen(JsonObject info, long room) {
    long maxBytes = info.object("config").number("max_bytes");
    return maxBytes <= 0 || maxBytes >= room
        ? CompletableFuture.completedStage(info)
        : api.update(info.object("config"), "max_bytes", room);
  }

  /** It is as durable as the other messages of MQTT, and smaller if the account lacks room. */
  private CompletionStage<JsonObject> create(String prefix, long room) {
    return api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .thenApply(info -> info.object("config"))
        .thenCompose(
            like ->
                create(prefix, like, Math.max(MAX_BYTES, room))
                    .exceptionallyCompose(failure -> create(prefix, like, room)))
        .exceptionallyCompose(
            failure ->
                StreamException.codeOf(failure) == StreamException.STREAM_EXISTS
                    ? api.request("STREAM.INFO." + STREAM)
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<JsonObject> create(String prefix, JsonObject like, long maxBytes) {
    return api.request(
        "STREAM.CREATE." + STREAM,
        out -> {
          out.name("name").value(STREAM).name("subjects").values(List.of(prefix + '>'));
          out.name("storage").value(like.text("storage")).name("max_bytes").value(maxBytes);
          out.name("num_replicas").value(like.number("num_replicas"));
        });
  }
}
