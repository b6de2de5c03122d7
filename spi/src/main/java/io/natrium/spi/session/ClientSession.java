package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.auth.AuthOutcome;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A network peer as the router sees it, for protocols other than the kernel's own. Thread: the
 * peer's loop, for every method.
 */
@Stable
@DoNotImplement
public interface ClientSession {

  /**
   * Decides who the peer is. Reads of the peer are paused until the stage completes, on the loop. A
   * refused peer is closed by the kernel, after what the protocol sends it in answer to the
   * outcome. A further login ends the subscriptions that its user may not have, and all of them if
   * it leads into another account.
   *
   * @param client what the peer says of itself, which monitoring shows; its number is replaced by
   *     that of the connection
   */
  CompletionStage<AuthOutcome> authenticate(Credentials credentials, ClientDescription client);

  /** What the peer may do, once it is let in. Thread: any. */
  PeerRights rights();

  /**
   * Routes a message; it is borrowed for the call. If a limiter or an interceptor has yet to decide
   * on it, the result is {@link PublishResult#HELD}: reads of the peer are paused, and what is
   * published meanwhile waits in order behind it.
   */
  PublishResult publish(Message message);

  /**
   * Says who is told what became of each message that was held, in the order of their publishes.
   * Nobody is told any more once the connection has ended.
   */
  void onJudged(Consumer<PublishResult> listener);

  /**
   * Subscribes. The sink is called on the publisher's loop and must not block; it writes through
   * {@link #wire}. A call may come before this method has returned, and one that is under way may
   * outlast {@link #unsubscribe}.
   *
   * @param queue queue group, null for none
   * @throws IllegalArgumentException if the subject is not valid, as with a blank in it
   * @throws SecurityException if the peer's permissions or limits do not allow it
   */
  Subscription subscribe(byte[] subject, byte[] queue, MessageSink sink);

  /** Ends a subscription, at once with 0 or after {@code max} deliveries since it began. */
  void unsubscribe(Subscription subscription, long max);

  /** What comes from the peer: its unfinished frames, its reads, its last message. */
  PeerInput input();

  /** Where the protocol appends bytes for the peer. */
  WireSink wire();

  /** The outbound buffer that the protocol's stream handler shows to the transport. */
  Outbound outbound();

  /**
   * Asks the transports of all receivers since the last call to send. Called once per read batch.
   */
  void flushTouched();

  /** Closes the connection. */
  void close(CloseReason reason);

  /**
   * Tells the kernel that the channel is gone: the session's subscriptions and memory go with it.
   * Called by the protocol from {@code onClosed}.
   */
  void ended(CloseCause cause);
}
