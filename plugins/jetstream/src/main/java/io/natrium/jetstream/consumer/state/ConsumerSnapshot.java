package io.natrium.jetstream.consumer.state;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A consumer as a backup has it. The fields are those of nats-server. Immutable.
 *
 * @param config its configuration, with its name
 * @param delivered its last delivery; with an order by key, the last message that it has looked at
 * @param floor up to where everything is acknowledged
 * @param pending the unacknowledged messages by sequence
 * @param redelivered by sequence, the deliveries after the first; a message that is here and not
 *     pending was given up
 * @param date what the clock of the pending times showed at the backup, in ns since 1970; 0 if
 *     unknown
 * @param lastsUntil up to where it delivers only the last message of each subject. A migration
 *     knows that; a backup has 0
 */
public record ConsumerSnapshot(
    ConsumerConfig config,
    Mark delivered,
    Mark floor,
    SortedMap<Long, Pending> pending,
    SortedMap<Long, Long> redelivered,
    long date,
    long lastsUntil) {

  /** One that delivers every message from its position on. */
  public ConsumerSnapshot(
      ConsumerConfig config,
      Mark delivered,
      Mark floor,
      SortedMap<Long, Pending> pending,
      SortedMap<Long, Long> redelivered,
      long date) {
    this(config, delivered, floor, pending, redelivered, date, 0);
  }

  /** One without a date. */
  public ConsumerSnapshot(
      ConsumerConfig config,
      Mark delivered,
      Mark floor,
      SortedMap<Long, Pending> pending,
      SortedMap<Long, Long> redelivered) {
    this(config, delivered, floor, pending, redelivered, 0);
  }

  /**
   * How far a consumer is.
   *
   * @param number of a delivery
   * @param sequence of a message
   */
  public record Mark(long number, long sequence) {}

  /**
   * An unacknowledged message.
   *
   * @param number of its first delivery
   * @param time of its last delivery, in ns since 1970
   */
  public record Pending(long number, long time) {
    /** The time of a message that waits for its key. */
    public static final long HELD = PendingMessages.HELD;
  }

  public static ConsumerSnapshot of(
      String name, ConsumerConfig config, ConsumerState state, long now) {
    SortedMap<Long, Pending> pending = new TreeMap<>();
    SortedMap<Long, Long> redelivered = new TreeMap<>();
    PendingMessages messages = state.pending();
    for (int slot = 0; slot < messages.slots(); slot++) {
      if (!messages.isHole(slot)) {
        pending.put(
            messages.sequence(slot),
            new Pending(messages.number(slot), state.dateOf(messages.time(slot))));
        if (messages.deliveries(slot) > 1) {
          redelivered.put(messages.sequence(slot), messages.deliveries(slot) - 1L);
        }
      }
    }
    for (int i = 0; i < state.givenUp().size(); i++) {
      redelivered.put(state.givenUp().get(i), Math.max(1L, config.maxDeliver()));
    }
    // What a former filter has passed over must not come behind later messages of its key.
    long passed = OrderBy.isWanted(config) ? state.next() - 1 : messages.lastSequence();
    return new ConsumerSnapshot(
        config.toBuilder().name(name).build(),
        new Mark(state.deliveredNumber(), Math.max(state.deliveredSequence(), passed)),
        new Mark(state.floorNumber(), state.floorSequence()),
        pending,
        redelivered,
        state.dateOf(now));
  }

  /** The same state with another configuration. */
  public ConsumerSnapshot with(ConsumerConfig changed) {
    return new ConsumerSnapshot(changed, delivered, floor, pending, redelivered, date, lastsUntil);
  }

  /** The same from a backup with a date. */
  public ConsumerSnapshot dated(long ofBackup) {
    return new ConsumerSnapshot(
        config, delivered, floor, pending, redelivered, ofBackup, lastsUntil);
  }

  /**
   * The record that creates the consumer in a store that no server uses.
   *
   * @param stream number of its stream
   * @param created in ns since 1970
   */
  public Record record(long stream, long created) {
    Packed packed = new Packed();
    new ConsumerRecord(config.name(), config, created, new ConsumerState(this)).write(packed);
    byte[] payload = packed.toArray();
    return new Record()
        .set(RecordType.CONSUMER, stream, 1, created)
        .with(Message.of(config.name(), null, null, payload));
  }
}
