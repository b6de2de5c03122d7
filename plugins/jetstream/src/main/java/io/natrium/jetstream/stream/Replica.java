package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.raft.Group;
import io.natrium.spi.session.Message;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A stream's part in its Raft group, as the stream and its shard see it. Owner: the shard. */
public interface Replica {

  /** Thread: any. */
  Group group();

  /** The stream was running without a group. If it is the only founder it stays subscribed. */
  void adopt(boolean isOnlyFounder);

  /** Whether the records that are applied were decided here. */
  boolean leads();

  /** Whether the stream may add records. */
  boolean decides();

  boolean takesPublishes();

  boolean takesGets();

  /** What counts the publishes while no leader is known; empty while one is. */
  Optional<LeaderlessDrops> leaderless();

  /** Says that the routes to a peer have opened or closed. */
  void routeChanged(String peer, boolean isOpen);

  /** Passes a direct get on to the next leader; false unless this replica has just handed over. */
  boolean relayGet(Message request);

  /** Whether any replica answers direct gets, as in nats-server, even if it is behind. */
  boolean sharesGets();

  /** Whether no other replica can have a later state. */
  boolean isLatest();

  /** Suspends a reader until a leader whose lease has lapsed knows more; false on any other. */
  boolean awaitLease(Waiter reader);

  /** Takes a publish; false if it has to come again once what is in flight is applied. */
  boolean publish(Message message, long now);

  /** A ticket for the result of a record that is about to be added. */
  long ticket(CompletableFuture<Long> result);

  /** No consumer needs a message any more. It stays until its removal is committed. */
  void settle(long sequence);

  /** How many of those are still there. */
  long leaving();

  /**
   * Tells the publishers, consumers and sources of a leader that the stream ends, and does not just
   * move.
   */
  void deleting();

  /** The journal has rejected records; false if the replica still leads, so none was its own. */
  boolean rejected();
}
