package io.natrium.kernel.interest;

import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.session.Message;

/**
 * Finds out whether a reply may be faster than the interest in it, which takes another connection
 * between clusters (GW-06). Owned by one loop; allocates nothing.
 */
public final class RecentInterest {

  /** How long interest may take to reach all clusters. */
  public static final long NANOS = 2_000_000_000L;

  private static final int TICK_SHIFT = 26;
  private static final byte[] NOTHING = {};

  private final MatchCollector found = new MatchCollector();

  /** The time in ticks of 67 ms, which fit into an int for years. */
  static int now() {
    return (int) (System.nanoTime() >> TICK_SHIFT);
  }

  /**
   * The prefix that a gateway gets before a reply subject, empty if the subscribers of the reply
   * are not new.
   */
  public byte[] prefixFor(SubscriptionEntry gateway, Message message) {
    match(gateway.home(), message);
    int now = now();
    boolean recent = false;
    for (int i = 0; i < found.count(); i++) {
      SubscriptionEntry entry = found.get(i);
      recent |= !entry.isGateway() && now - entry.since() <= NANOS >> TICK_SHIFT;
    }
    found.clear();
    return recent ? gateway.link().replyPrefix() : NOTHING;
  }

  /**
   * True if a link has told the requester's interest in a reply. Broad interest may be that of an
   * observer. Where the reply has a way back already, that has to be the requester's.
   */
  public boolean isKnown(
      SubscriptionIndex index, Message request, OutboundBuffer link, byte[] prefix) {
    match(index, request);
    boolean isTold = false;
    boolean hasWayBack = false;
    boolean hasOwnWayBack = false;
    for (int i = 0; i < found.count(); i++) {
      SubscriptionEntry entry = found.get(i);
      if (entry.link() != null && entry.link().wayBack() != null) {
        hasWayBack = true;
        hasOwnWayBack |= entry.outbound() == link && entry.link().leadsBackTo(prefix);
      } else {
        isTold |= entry.outbound() == link && !isBroad(entry.subjectBytes());
      }
    }
    found.clear();
    return hasWayBack ? hasOwnWayBack : isTold;
  }

  /** True if one of the first two tokens is a wildcard, as in {@code _INBOX.>}. */
  private static boolean isBroad(byte[] subject) {
    int dots = 0;
    for (int at = 0; at < subject.length && dots < 2; at++) {
      if (subject[at] == '*' || subject[at] == '>') {
        return true;
      }
      dots += subject[at] == '.' ? 1 : 0;
    }
    return false;
  }

  private void match(SubscriptionIndex index, Message message) {
    byte[] buffer = message.buffer();
    int hash = SubjectHash.of(buffer, message.replyOffset(), message.replyLength());
    index.match(buffer, message.replyOffset(), message.replyLength(), hash, found);
  }
}
