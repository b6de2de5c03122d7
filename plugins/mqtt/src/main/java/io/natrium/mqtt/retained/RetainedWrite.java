package io.natrium.mqtt.retained;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A retained publish on its way to the stream. The writes of one topic are sent in order, although
 * one with a {@link Fence} waits for its confirmation. Thread: any.
 */
final class RetainedWrite {

  private static final String EXPECTED = "Nats-Expected-Last-Subject-Sequence";

  private final StreamApi api;
  private final boolean isRemoval;
  private final int size;
  private final long time;

  /** Null once the stream has it. No budget counts it then, and the index may lag for long. */
  private volatile RetainedMessages.Retained retained;

  private final CompletableFuture<Void> sent = new CompletableFuture<>();
  private final CompletableFuture<PubAck> stored = new CompletableFuture<>();

  /** The result of the next write to the topic, null while there is none. */
  private volatile CompletionStage<PubAck> replacement;

  RetainedWrite(StreamApi api, RetainedMessages.Retained retained) {
    this.api = api;
    this.retained = retained;
    isRemoval = retained.message().payloadLength() == 0;
    size = retained.message().headerLength() + retained.message().payloadLength();
    time = retained.time();
  }

  boolean isRemoval() {
    return isRemoval;
  }

  /** Bytes of the headers and the payload. */
  int size() {
    return size;
  }

  long time() {
    return time;
  }

  /** Null if it has to be read from the stream. */
  RetainedMessages.Retained retained() {
    return retained;
  }

  long sequence() {
    return stored.isDone() && !stored.isCompletedExceptionally()
        ? stored.join().sequence()
        : Fence.ANY;
  }

  /** Sends it; the former write to the topic and the fence may be null. */
  CompletionStage<PubAck> begin(RetainedWrite former, Fence fence, Executor thread) {
    CompletionStage<?> turn =
        fence == null ? CompletableFuture.completedStage(null) : fence.confirmed();
    if (former != null) {
      former.replacement = stored;
      if (!former.sent.isDone()) {
        turn = former.sent.thenCombineAsync(turn, (before, confirmed) -> null, thread);
      }
    }
    turn.thenCompose(
            now -> {
              CompletionStage<PubAck> answer =
                  fence == null
                      ? send(retained.message().headers(), Fence.ANY)
                      : send(fence, thread);
              sent.complete(null);
              return answer;
            })
        .whenComplete(
            (ack, failure) -> {
              sent.complete(null);
              if (failure == null) {
                retained = null;
                stored.complete(ack);
              } else {
                stored.completeExceptionally(failure);
              }
            });
    return stored;
  }

  /** The index may lag, and many clients may share the topic: the third attempt expects nothing. */
  private CompletionStage<PubAck> send(Fence fence, Executor thread) {
    Message record = retained.message();
    String id = fence.id().isEmpty() && api.hasDomain() ? UUID.randomUUID().toString() : fence.id();
    byte[] headers =
        id.isEmpty()
            ? record.headers()
            : HeaderBlock.with(HeaderBlock.of(record), "Nats-Msg-Id", id);
    Function<Long, CompletionStage<PubAck>> again =
        expected ->
            fence
                .confirm()
                .get()
                .thenCompose(
                    confirmed -> replacement == null ? send(headers, expected) : replacement)
                .thenApplyAsync(PubAck::asOriginal, thread);
    CompletionStage<PubAck> second =
        onConflict(send(headers, fence.expected()), () -> lastSequence().thenCompose(again));
    // Streams of other domains have other sequences. They need a copy, which ours takes as a
    // duplicate.
    return onConflict(second, () -> again.apply(Fence.ANY))
        .thenCompose(
            ack ->
                api.hasDomain() && replacement == null
                    ? send(headers, Fence.ANY).thenApply(copied -> ack)
                    : CompletableFuture.completedStage(ack));
  }

  private CompletionStage<PubAck> send(byte[] headers, long expected) {
    return api.publish(
        MqttStreams.RETAINED,
        retained.message().subject(),
        expected == Fence.ANY
            ? headers
            : HeaderBlock.with(new String(headers, ISO_8859_1), EXPECTED, Long.toString(expected)),
        retained.message());
  }

  private CompletionStage<Long> lastSequence() {
    return api.last(MqttStreams.RETAINED, retained.message().subject())
        .thenApply(found -> found.map(Stored::sequence).orElse(0L));
  }

  private static <T> CompletionStage<T> onConflict(
      CompletionStage<T> attempt, Supplier<CompletionStage<T>> next) {
    return attempt.exceptionallyCompose(
        failure ->
            StreamException.isConflict(failure)
                ? next.get()
                : CompletableFuture.failedStage(failure));
  }
}
