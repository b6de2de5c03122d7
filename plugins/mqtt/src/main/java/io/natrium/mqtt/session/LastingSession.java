package io.natrium.mqtt.session;

import io.natrium.mqtt.stream.LatestRun;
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

  /** Makes it; {@link #open} stores it. */
  public LastingSession(SessionRecord record, SessionConsumer consumer, StoredSession state) {
    this.record = record;
    this.consumer = consumer;
    this.state = state;
  }

  /** Stores the session as that of this server, and gives the position of its consumer. */
  public CompletionStage<SessionConsumer.Position> open() {
    if (state.subscriptions().isEmpty()) {
      return open(SessionConsumer.Position.NONE);
    }
    return consumer.find().thenCompose(this::open);
  }

  private CompletionStage<SessionConsumer.Position> open(SessionConsumer.Position position) {
    if (consumer.isRebuilt()) {
      // The record comes first, since the next write takes the mark from the consumer.
      state = state.withoutSequences();
      return record.save(state).thenCompose(saved -> save(state)).thenApply(saved -> position);
    }
    // Without a consumer the stream may be a new one, with other sequences.
    return save(position.exists() ? state : state.withoutSequences()).thenApply(saved -> position);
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
