package io.natrium.jetstream.stream;

import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The consumers of a replicated stream. Every replica keeps what their committed records say, and
 * the leader runs consumers that go on from there. Owner: the shard.
 */
public interface ConsumerReplica {

  /** Takes a committed record of a consumer, or one of a snapshot. */
  void apply(Record record);

  /** Passes a record with the committed state of each consumer; borrowed for the call. */
  void write(Consumer<Record> to);

  /** Forgets all consumers, because those of a snapshot follow. */
  void clear();

  /** Names a consumer that only a newer release can run; empty if there is none. */
  String obstacle();

  /** Runs no consumer and lets clients delete them, on a leader with an {@link #obstacle}. */
  void leadOffline();

  /** Runs the consumers. */
  void lead();

  /** Adds the records of all that the consumers have done until now. */
  void flush();

  /** Delivers no more messages, and still takes the acknowledgements that are on their way. */
  void withdraw();

  /**
   * Stays subscribed to acknowledgements beyond {@link #finish}.
   *
   * @param relay is offered each one until the consumers run again, and returns whether it takes it
   */
  void relay(Predicate<Message> relay);

  /** Ends the subscriptions that {@link #relay} has kept. */
  void endRelay();

  /** Adds the last records of the consumers and stops them. Pull requests go on waiting. */
  void finish();

  /** Tells the pull requests that wait at stopped consumers of the change of leader. */
  void redirect();

  /** Stops the consumers, and fails requests that wait for records. */
  void follow();

  /** Follows {@link #follow} if there was no transfer, so another leader may serve already. */
  void deposed();

  /** Stops the consumers and tells their clients that they are deleted. */
  void deleting();
}
