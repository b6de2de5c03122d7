package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.time.Backoff;

/**
 * Reads the messages that a consumer delivers, and backs off after a failed read. Times are in ns
 * on the monotonic clock. Owner: the shard.
 */
public final class DeliveryReader {

  private static final long FIRST_DELAY = 20_000_000;
  private static final long MAX_DELAY = 1_000_000_000;

  private final StoredMessages messages;
  private final Record record;
  private final Waiter waiter = Waiter.retrying(this::wake);
  private Runnable onWake = () -> {};
  private int failures;
  private long retryAt;

  DeliveryReader(ConsumerContext context) {
    messages = context.messages();
    record = context.record();
  }

  /** Sets who gives the consumer a turn. */
  void onWake(Runnable listener) {
    onWake = listener;
  }

  void wake() {
    onWake.run();
  }

  /** For the lookups of a delivery. */
  public Waiter waiter() {
    return waiter;
  }

  /** Reads into the record of the context. */
  public ReadResult read(long sequence, long now) {
    if (holds(now)) {
      return ReadResult.FAILED;
    }
    ReadResult result = messages.read(sequence, record, waiter);
    if (result == ReadResult.PENDING) {
      return result;
    }
    failures = result == ReadResult.FAILED ? failures + 1 : 0;
    retryAt = failures == 0 ? 0 : now + Backoff.delay(FIRST_DELAY, MAX_DELAY, failures);
    return result;
  }

  /** Whether it is too early for the next read. */
  boolean holds(long now) {
    return now < retryAt;
  }

  /** Notes that the consumer is running, so that a retry whose time has come is no longer due. */
  public void onTime(long now) {
    retryAt = holds(now) ? retryAt : 0;
  }

  /** When the next read is due. */
  long due() {
    return retryAt == 0 ? Long.MAX_VALUE : retryAt;
  }
}
