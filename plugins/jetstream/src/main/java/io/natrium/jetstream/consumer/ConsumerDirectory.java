package io.natrium.jetstream.consumer;

import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.shard.Shard;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Finds the consumers of every stream of the server by its messages, on the thread of the stream.
 * Thread: any.
 */
public final class ConsumerDirectory {

  /**
   * The consumers of a stream, and where they are.
   *
   * @param replica null unless the stream is replicated
   * @param offline null unless the stream is offline
   */
  record Place(
      StreamConsumers consumers,
      Shard shard,
      ReplicatedConsumers replica,
      OfflineConsumers offline) {

    /** The place of a stream that is offline for a reason, with its {@link #offline} consumers. */
    Place stopped(String reason) {
      return replica == null ? this : new Place(consumers, shard, replica, replica.offline(reason));
    }

    /** Whether this server runs the consumers. */
    boolean isRunning() {
      return replica == null || replica.isRunning();
    }
  }

  /** A consumer of an account. */
  public record Address(String account, String stream, String consumer) {}

  private final Map<StoredMessages, Place> streams = new ConcurrentHashMap<>();
  private final Map<Address, String> problems = new ConcurrentHashMap<>();
  private volatile Optional<BiConsumer<String, String>> durableListener = Optional.empty();

  /**
   * Sets who learns, by account and stream, that durable consumers may have changed. It runs on the
   * stream's thread and must not block. Only a cluster sets one, before the store opens.
   */
  public void onDurableChange(BiConsumer<String, String> listener) {
    durableListener = Optional.of(listener);
  }

  Optional<BiConsumer<String, String>> durableListener() {
    return durableListener;
  }

  /** What is wrong with consumers at this moment, for people; most have no entry. */
  public Map<Address, String> problems() {
    return problems;
  }

  Map<StoredMessages, Place> streams() {
    return streams;
  }
}
