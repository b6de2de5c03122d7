package io.natrium.mqtt.group;

import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The place of a connected client in a group. Each has its own queue subscription, so a server gets
 * messages in proportion to its members. Thread: any.
 */
public final class Membership {
  private final LocalGroup group;
  private final GroupMember member;
  private final Runnable onLeft;
  private final AtomicReference<@Nullable Subscription> subscription = new AtomicReference<>();
  private volatile boolean isLeaving;

  // The lock of the group's queue covers these.
  boolean isFull;
  boolean needsFlush;
  long lastOffer;

  Membership(LocalGroup group, GroupMember member, Runnable onLeft) {
    this.group = group;
    this.member = member;
    this.onLeft = onLeft;
  }

  GroupMember member() {
    return member;
  }

  void listen() {
    if (subscription.get() == null) {
      replace(group.subscribe());
    }
    if (isLeaving) {
      mute();
    }
  }

  void mute() {
    replace(null);
  }

  private void replace(@Nullable Subscription next) {
    Subscription former = subscription.getAndSet(next);
    if (former != null) {
      group.unsubscribe(former);
    }
  }

  /** Gives the member waiting messages, if it has room. */
  public void offerRoom() {
    if (member.room() > 0) {
      group.onRoom(this);
    }
  }

  /** Ends it; gives the reply subjects of the messages that the caller has to give back. */
  public List<String> leave() {
    isLeaving = true;
    mute();
    List<Message> orphans = group.queue().remove(this);
    onLeft.run();
    return orphans.stream().map(Message::reply).toList();
  }
}
