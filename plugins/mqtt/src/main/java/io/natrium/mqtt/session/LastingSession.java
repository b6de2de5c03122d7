package io.natrium.mqtt.session;

import io.natrium.mqtt.stream.LatestRun;
import io.natrium.mqtt.stream.MqttStreams;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A session that outlives its connection: keeps its record and its consumer up to date. Changes
 * that come during a write are written together afterwards. Thread: any; one changes it at a time.
 */
public final class LastingSession {
  private final SessionRecord record;
  private final SessionConsumer consumer;
  private final LatestRun writing = new LatestRun(this::write);
  private volatile StoredSession state;
  private volatile long endAtLogin;

  /** Makes it; {@link #open} stores it. */
  public LastingSession(SessionRecord record, SessionConsumer consumer, StoredSession state) {
    this.record = record;
    this.consumer = consumer;
    this.state = state;
  }

  /** Stores the session as that of this server, and gives the position of its consumer. */
  public CompletionStage<SessionConsumer.Position> open() {
    CompletionStage<SessionConsumer.Position> found =
        state.subscriptions().isEmpty()
            ? CompletableFuture.completedStage(SessionConsumer.Position.NONE)
            : consumer.find();
    CompletionStage<StreamEnd> end = consumer.stream();
    return found.thenCompose(position -> end.thenCompose(stream -> open(position, stream)));
  }

  private CompletionStage<SessionConsumer.Position> open(
      SessionConsumer.Position position, StreamEnd stream) {
    endAtLogin = stream.lastSequence();
    boolean isValid = position.exists() && !consumer.isRebuilt() && state.hasSequencesOf(stream);
    state = (isValid ? state : state.withoutSequences()).asOf(stream.created());
    // The record comes first, since the next write takes the mark from the consumer.
    CompletionStage<Void> first =
        consumer.isRebuilt() ? record.save(state) : CompletableFuture.completedStage(null);
    return first.thenCompose(saved -> save(state)).thenApply(saved -> position);
  }

  /** Fails if the stream of messages has been replaced since {@link #open}. */
  public CompletionStage<Void> requireSameStream() {
    StoredSession known = state;
    return consumer.stream()
        .thenAccept(
            stream -> {
              if (!known.hasSequencesOf(stream)) {
                throw new IllegalStateException(MqttStreams.MESSAGES + " was replaced");
              }
            });
  }

  /** The last sequence that the stream of messages had at {@link #open}. */
  public long endAtLogin() {
    return endAtLogin;
  }

  /** The session as it is stored, or about to be. */
  public StoredSession state() {
    return state;
  }

  /** The consumer that keeps its messages. */
  public SessionConsumer consumer() {
    return consumer;
  }

  /** Stores a change. A session that has neither a server nor an expiry is deleted. */
  public CompletionStage<Void> save(StoredSession changed) {
    state = changed;
    return writing.ask();
  }

  private CompletionStage<?> write() {
    StoredSession now = state;
    return now.server().isEmpty() && now.expiry() == 0
        ? record.delete(now)
        : consumer.follow(now).thenCompose(followed -> record.save(now));
  }
}
