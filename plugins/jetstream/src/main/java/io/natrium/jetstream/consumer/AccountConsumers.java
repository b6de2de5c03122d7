package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The consumers of the streams of one account, as the API uses them. Pull requests,
 * acknowledgements and answers to flow control do not come this way. Thread: any; the stages
 * complete on a thread of the streams, which must not be blocked, and fail with an {@link
 * io.natrium.jetstream.config.ApiException} where a request is rejected.
 */
public interface AccountConsumers {

  /** What a request to create a consumer does if there is one of that name, or none. */
  enum Action {
    /** Creates or changes it. */
    ANY,
    /** Creates it, or returns the one there is if its configuration is the same. */
    CREATE,
    /** Changes it. */
    UPDATE
  }

  /**
   * What a reset did.
   *
   * @param info the consumer after it
   * @param sequence the message that it goes on with
   */
  record Reset(ConsumerInfo info, long sequence) {}

  /**
   * A part of the consumers of a stream, in the order of their names.
   *
   * @param total how many consumers the stream has
   * @param offline why the consumers that do not run are offline, by name
   */
  record Listing(int total, List<ConsumerInfo> running, Map<String, String> offline) {}

  /**
   * The consumers of a stream that need attention.
   *
   * @param troubled how many they are
   * @param severity the highest {@code Delay.severity}, at least 1 if there are any
   * @param atRisk includes those that are losing messages
   * @param worst some of them, the worst first
   * @param deadLetterStreams those of all consumers
   */
  record Survey(
      int troubled,
      int severity,
      int late,
      int atRisk,
      int losing,
      List<ConsumerInfo> worst,
      List<String> deadLetterStreams) {
    public static final Survey NONE = new Survey(0, 0, 0, 0, 0, List.of(), List.of());
  }

  /**
   * Creates or changes a consumer.
   *
   * @param config checked against the rules that need no other consumer; an empty name gets one. A
   *     consumer that is there already stays paused as it is
   * @param most how many consumers the stream may have, 0 for any number
   */
  default CompletionStage<ConsumerInfo> create(
      String stream, ConsumerConfig config, Action action, int most) {
    return create(stream, config, action, most, 0);
  }

  /**
   * Creates or changes a consumer in an account with tiers.
   *
   * @param maxInTier how many consumers with as many replicas the stream may have, 0 for any number
   */
  CompletionStage<ConsumerInfo> create(
      String stream, ConsumerConfig config, Action action, int most, int maxInTier);

  /** How many consumers a stream has, by their number of replicas. */
  CompletionStage<Map<Integer, Integer>> countByReplicas(String stream);

  /** The durable consumers of a stream. Fails while the stream is being restored. */
  CompletionStage<List<DurableConsumer>> durables(String stream);

  /** Creates those that are missing, at the start of a stream that has lost its state. */
  CompletionStage<Void> recreate(String stream, List<DurableConsumer> durables);

  /**
   * Repeats the changes from one set of definitions to another, for each consumer that still has
   * the former. Completes with the names of those that it has created, changed or deleted.
   */
  CompletionStage<List<String>> rollForward(
      String stream, Map<String, DurableConsumer> former, Map<String, DurableConsumer> current);

  /**
   * The consumers of a stream for a backup, but the direct ones. Completes once the messages that
   * they have released are gone, because no restored consumer would release them again.
   */
  CompletionStage<List<ConsumerSnapshot>> snapshots(String stream);

  /** Creates the consumers of a backup, once the stream has its messages. */
  CompletionStage<Void> restore(String stream, List<ConsumerSnapshot> snapshots);

  /**
   * Removes some consumers, and creates or replaces others, of a stream that is on standby for an
   * origin.
   */
  CompletionStage<Void> replace(
      String stream, String origin, List<String> removed, List<ConsumerSnapshot> snapshots);

  /** Deletes a consumer. */
  default CompletionStage<Void> delete(String stream, String name) {
    return delete(stream, name, () -> {});
  }

  /** Likewise, and runs {@code ifEphemeral} first if the consumer is not durable. */
  CompletionStage<Void> delete(String stream, String name, Runnable ifEphemeral);

  /** A consumer at this moment. */
  CompletionStage<ConsumerInfo> info(String stream, String name);

  /** The same, or at a follower as it is committed. */
  CompletionStage<ConsumerInfo> localInfo(String stream, String name);

  /**
   * Judges all consumers of a stream, and describes the worst. A follower does so only if they are
   * few.
   */
  CompletionStage<Survey> survey(String stream, int shown);

  /** All consumers of a stream, by name. Direct ones are not among them. */
  CompletionStage<List<ConsumerInfo>> list(String stream);

  /** At most {@code limit} of the same consumers, without the first {@code offset}. */
  CompletionStage<Listing> list(String stream, int offset, int limit);

  /** The consumers of mirrors and sources that run at this server. */
  CompletionStage<List<ConsumerInfo>> listDirect(String stream);

  /**
   * Pauses a consumer.
   *
   * @param until when it goes on; empty or past to go on now
   */
  CompletionStage<ConsumerInfo> pause(String stream, String name, Optional<Instant> until);

  /** Takes a priority group from the client that is pinned. */
  CompletionStage<Void> unpin(String stream, String name, String group);

  /**
   * Has a consumer deliver again.
   *
   * @param sequence the message to go on with, 0 for the first that is not acknowledged
   */
  CompletionStage<Reset> reset(String stream, String name, long sequence);

  /**
   * Has a consumer deliver a settled message of its stream once more, as a first delivery. False if
   * no worker waits and the stream's limits are about to remove it.
   */
  CompletionStage<Boolean> reopen(String stream, String name, long sequence);

  /** The names of the consumers whose filters match a message, also those of mirrors. */
  CompletionStage<List<String>> matching(String stream, Message message);

  /** The consumers of the streams that somebody else finds. */
  AccountConsumers as(Access access);
}
