package io.natrium.kernel.interest;

import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/**
 * The subscriptions that match the reply subject of one message, with each of those behind a link.
 * Owned by one loop, or by one client inside the server, and used again without allocation.
 */
@NullMarked
public final class ReplyReceivers {

  private final MatchCollector found = new MatchCollector();

  /** Looks in the account of a subscription, and gives their number. Call {@link #clear} next. */
  public int find(SubscriptionEntry inAccount, Message message) {
    byte[] buffer = message.buffer();
    int offset = message.replyOffset();
    int length = message.replyLength();
    inAccount.home().match(buffer, offset, length, SubjectHash.of(buffer, offset, length), found);
    return found.count();
  }

  public SubscriptionEntry get(int index) {
    return found.get(index);
  }

  public void clear() {
    found.clear();
  }
}
