package io.natrium.jetstream.consumer.receiver;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.Nullable;

/**
 * The outlet of one consumer. It can hold deliveries back until they are committed, so that the
 * next leader knows of every message that a client has. Statuses stay behind the deliveries that
 * are held. Owned by the consumer.
 */
public final class DeliveryGate implements Outlet {

  private final Outlet outlet;
  private final boolean isPull;
  private Runnable onRoom = () -> {};

  /** Null while messages go out at once. */
  private @Nullable HeldSends held;

  private int heldCount;
  private boolean isStalled;

  public DeliveryGate(Outlet outlet, boolean isPull) {
    this.outlet = outlet;
    this.isPull = isPull;
  }

  /** Sets who is told when {@link #hasRoom} may be true again. */
  public void onRoom(Runnable listener) {
    onRoom = listener;
  }

  /** Sets where deliveries wait, null for nowhere. What is held already keeps its order. */
  public void holdIn(@Nullable HeldSends queue) {
    if (heldCount == 0) {
      held = queue;
    }
  }

  /** The outlet for statuses that need not stay behind any delivery. */
  public Outlet direct() {
    return outlet;
  }

  public boolean hasRoom() {
    if (held == null || !held.isFull()) {
      return true;
    }
    if (!isStalled) {
      isStalled = true;
      held.awaitRoom(this);
    }
    return false;
  }

  /** Sends a message of the stream; see {@link #send}. */
  boolean deliver(byte[] to, Message message, byte[] reply, int replyLength) {
    return held == null
        ? outlet.send(to, message, reply, replyLength)
        : hold(to, message, reply, replyLength);
  }

  @Override
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    return heldCount == 0
        ? outlet.send(to, message, reply, replyLength)
        : hold(to, message, reply, replyLength);
  }

  private boolean hold(byte[] to, Message message, byte[] reply, int replyLength) {
    if (!outlet.hasInterest(to)) {
      return false;
    }
    heldCount++;
    requireNonNull(held).add(this, to, message, reply, replyLength);
    return true;
  }

  /** Sends a message that was held. If its client has left meanwhile, it is redelivered. */
  void release(byte[] to, Message message, byte[] reply, int replyLength) {
    heldCount--;
    outlet.send(to, message, reply, replyLength);
  }

  /** Drops a message that was held, and sends a pull request a status unless that is empty. */
  void discard(byte[] to, String status) {
    heldCount--;
    if (isPull && !status.isEmpty()) {
      Status.send(outlet, to, status);
    }
  }

  void resume() {
    isStalled = false;
    onRoom.run();
  }

  @Override
  public boolean publish(String stream, Message message) {
    return outlet.publish(stream, message);
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return outlet.hasInterest(subject);
  }

  @Override
  public boolean hasInterest(String account, byte[] subject) {
    return outlet.hasInterest(account, subject);
  }

  @Override
  public boolean hasSubscriber(byte[] subject, byte @Nullable [] queue) {
    return outlet.hasSubscriber(subject, queue);
  }
}
