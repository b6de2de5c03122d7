package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The streams of one account, as the API uses them. Thread: any; the stages complete on a thread of
 * the streams, which must not be blocked, and fail with an {@link
 * io.natrium.jetstream.config.ApiException} where a request is rejected.
 */
public interface AccountStreams extends ConfiguredStreams {

  /**
   * What to purge.
   *
   * @param subject messages with such a subject, empty for all
   * @param before messages before this sequence, 0 for all
   * @param keep newest messages that stay, 0 for none
   */
  record Purge(String subject, long before, long keep) {}

  /**
   * Which message to get.
   *
   * @param sequence its sequence, or where to begin; 0 for none
   * @param lastOf subject whose last message it is, empty for none
   * @param nextOf subject whose next message it is, empty for none
   * @param since ns since 1970 at which to begin, 0 for none
   * @param maxStallMillis how long a stalled read of an archive may take before the get fails
   * @param allowsStale whether a follower answers too
   */
  record Get(
      long sequence,
      String lastOf,
      String nextOf,
      long since,
      long maxStallMillis,
      boolean allowsStale) {

    /** A get that only the leader answers. */
    public Get(long sequence, String lastOf, String nextOf, long since, long maxStallMillis) {
      this(sequence, lastOf, nextOf, since, maxStallMillis, false);
    }

    /** A get that waits for an archive until the read fails. */
    public Get(long sequence, String lastOf, String nextOf, long since) {
      this(sequence, lastOf, nextOf, since, Long.MAX_VALUE);
    }
  }

  /**
   * What the streams of the account take.
   *
   * @param memory bytes of those in memory
   * @param storage bytes of those in files
   * @param consumers their consumers
   */
  record Usage(long memory, long storage, int consumers) {

    /** No streams. */
    public static final Usage NONE = new Usage(0, 0, 0);

    public long bytes(Storage kind) {
      return kind == Storage.MEMORY ? memory : storage;
    }

    public Usage plus(Usage other) {
      return new Usage(memory + other.memory, storage + other.storage, consumers + other.consumers);
    }
  }

  /** The streams that somebody else finds. Clients find none that is being restored. */
  AccountStreams as(Access access);

  /** Why a stream only keeps what it has (VER-03); empty if it runs, or is not there. */
  String offline(String name);

  /** What all streams take at this moment. Thread: any, at once. */
  Usage usage();

  /**
   * Creates a stream, or returns the one there is if its configuration is the same.
   *
   * @param config has passed the rules of {@code config}: defaults are filled in, limits of the
   *     account are kept, and no other stream takes its subjects
   */
  CompletionStage<StreamInfo> create(StreamConfig config);

  /**
   * Changes the configuration of a stream.
   *
   * @param config has passed the rules for changes likewise
   */
  CompletionStage<StreamInfo> update(StreamConfig config);

  /** Deletes a stream with its messages and consumers. */
  CompletionStage<Void> delete(String name);

  /** The state of a stream. */
  default CompletionStage<StreamInfo> info(String name) {
    return info(name, Preparation.NONE, (info, messages) -> info);
  }

  /**
   * Reads the state and the messages of a stream at one moment, on its thread.
   *
   * @param body must not block
   */
  <T> CompletionStage<T> info(
      String name, Preparation preparation, BiFunction<StreamInfo, StoredMessages, T> body);

  /** Removes messages and returns how many. */
  CompletionStage<Long> purge(String name, Purge purge);

  /** Finds what an erasure of some subjects would remove, and changes nothing. */
  CompletionStage<ErasurePlan> planErasure(String name, List<String> filters);

  /**
   * Removes the messages of a plan, and has all replicas {@linkplain Erasures erase} what the
   * stream has removed so far.
   *
   * @return the number of messages, once the erasure would outlast a restart
   */
  CompletionStage<Long> erase(String name, ErasurePlan plan, String id);

  /** Has a copy on standby erase what it has removed so far, as its origin does. */
  CompletionStage<Void> eraseCopy(String name, String origin, ErasureMark mark);

  /** How far the replica on this server is, also if it is offline. */
  CompletionStage<ErasureStatus> erasureStatus(String name);

  /** Removes the messages of a {@link RangePlan} and returns how many. */
  CompletionStage<Long> prune(String name, String origin, long[] ranges);

  /** Removes one message; with {@code erase} its data is overwritten. */
  CompletionStage<Void> deleteMessage(String name, long sequence, boolean erase);

  /**
   * Publishes to a stream, whatever its subjects are. It acknowledges to the reply subject.
   *
   * @param message copied before the call returns
   * @return false if there is no such stream
   */
  boolean publish(String name, Message message);

  /**
   * Stores messages under sequences of their own, on the thread of the stream.
   *
   * @param body must not block
   * @return completes when all of it is in effect
   */
  CompletionStage<Void> copy(String name, Consumer<CopyingStream> body);

  /**
   * Gets a message.
   *
   * @param reader is given it on the stream's thread, borrowed for the call
   */
  <T> CompletionStage<T> get(String name, Get get, Function<Record, T> reader);

  /**
   * Does something with the messages of a stream, such as counting subjects, on its thread.
   *
   * @param body must not block
   */
  <T> CompletionStage<T> read(String name, Function<StoredMessages, T> body);

  /** Like {@link #read(String, Function)}, right after the lookups that the body needs. */
  <T> CompletionStage<T> read(
      String name, Preparation preparation, Function<StoredMessages, T> body);

  /**
   * Like {@link #read}, but does not wait until what was published before is in effect, and also
   * reads an offline stream.
   */
  <T> CompletionStage<T> peek(String name, Function<StoredMessages, T> body);
}
