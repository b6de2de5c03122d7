package io.natrium.jetstream.consumer.state;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.OptionalLong;

/**
 * Where a new consumer begins.
 *
 * @param first its first sequence
 * @param resume up to where it delivers only the last message of each subject, 0 for nowhere
 */
public record Start(long first, long resume) {

  /**
   * Finds the beginning.
   *
   * @param filter what the consumer delivers
   * @param onePerSubject whether the stream keeps one message of each subject anyway
   */
  public static Start of(
      ConsumerConfig config,
      StoredMessages messages,
      StoredMessages.Filter filter,
      boolean onePerSubject,
      StartSearches starts) {
    long first = messages.firstSequence();
    long last = messages.lastSequence();
    return switch (config.deliverPolicy()) {
      case ALL -> new Start(first, 0);
      case LAST ->
          new Start(
              Math.max(first, config.filters().isEmpty() ? last : starts.last(messages, filter)),
              0);
      case NEW -> new Start(last + 1, 0);
      case BY_START_SEQUENCE -> new Start(Math.max(first, config.optStartSeq()), 0);
      case BY_START_TIME -> new Start(starts.sequence(config, messages), 0);
      case LAST_PER_SUBJECT -> new Start(first, onePerSubject ? 0 : last);
    };
  }

  /** The first sequence that a mirror or source asks for; empty for a policy that none uses. */
  public static OptionalLong ofCopy(
      ConsumerConfig config, StoredMessages messages, StartSearches starts) {
    long first = messages.firstSequence();
    return switch (config.deliverPolicy()) {
      case ALL -> OptionalLong.of(first);
      case BY_START_SEQUENCE -> OptionalLong.of(Math.max(first, config.optStartSeq()));
      case BY_START_TIME -> OptionalLong.of(starts.sequence(config, messages));
      default -> OptionalLong.empty();
    };
  }

  /** Rejects a consumer for whose list of last messages the heap has no room. */
  public void requireHeap(
      StoredMessages messages,
      StoredMessages.Filter filter,
      HeapBudget heap,
      StartSearches starts) {
    // A bound that costs no scan.
    long max = Math.min(resume - first + 1, messages.subjectCount());
    if (resume > 0 && !heap.admitsWatcher(Long.BYTES * max)) {
      long bytes = (long) Long.BYTES * starts.subjects(messages, filter);
      ErrorCode.INSUFFICIENT_RESOURCES.when(!heap.admitsWatcher(bytes));
    }
  }

  /** Why a consumer cannot be reset to a sequence, empty if it can. */
  public static String resetProblem(
      ConsumerConfig config, StoredMessages messages, long sequence, StartSearches starts) {
    return switch (config.deliverPolicy()) {
      case ALL -> "";
      case BY_START_SEQUENCE -> sequence < config.optStartSeq() ? "below start seq" : "";
      case BY_START_TIME -> sequence < starts.sequence(config, messages) ? "below start time" : "";
      default -> "not allowed";
    };
  }
}
