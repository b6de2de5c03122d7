package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.LinkReceiver.WayBack;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.RecentInterest;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.Map;

/**
 * The messages with a {@link ReplyPrefix} that one link brings in one account, see {@link
 * GatewayReplies}. Owned by the link's loop.
 */
final class PrefixedMessages {

  private static final int SWEEP_EVERY = 128;

  private final LinkSession link;
  private final Account account;
  private final LeafOrigin origin;
  private final GatewayReplies replies;
  private final byte[] own;
  private final RecentInterest interest = new RecentInterest();
  private final byte[] prefix = new byte[ReplyPrefix.LENGTH];
  private final MatchCache returned;
  private final Publisher responder;

  /** A leaf cluster whose reply has come back, and must not go there again. */
  private record LeafResponder(LinkReceiver link) implements Publisher {}

  PrefixedMessages(LinkSession link, Account account, LeafOrigin origin) {
    this.link = link;
    this.account = account;
    this.origin = link.role() == LinkRole.HUB ? origin : null;
    this.replies = link.gatewayReplies();
    this.own = replies.ownPrefix();
    this.returned = MatchCache.ofReturnedReplies(account.index());
    this.responder =
        origin == null
            ? Publisher.RETURNED
            : new LeafResponder(
                LinkReceiver.wayBack(
                    link.role(),
                    account.name(),
                    link.heads(),
                    origin,
                    new byte[0],
                    WayBack.EXCLUSIVE));
  }

  /** Takes the prefix off a reply subject. The result is valid until the next call. */
  byte[] takePrefix(Message request) {
    System.arraycopy(request.buffer(), request.replyOffset(), prefix, 0, prefix.length);
    request.reply(request.replyOffset() + prefix.length, request.replyLength() - prefix.length);
    return prefix;
  }

  /** Makes sure that the reply to the request of {@link #takePrefix} finds its way. */
  void keepWayBack(Message request) {
    LinkSession back =
        link.role() == LinkRole.HUB
            ? link
            : replies.find(LinkRole.GATEWAY, account.name(), prefix, 0);
    if (back == null || interest.isKnown(account.index(), request, back.outbound(), prefix)) {
      return;
    }
    byte[] reply =
        Arrays.copyOfRange(
            request.buffer(), request.replyOffset(), request.replyOffset() + request.replyLength());
    if (Subjects.isValidLiteral(reply, 0, reply.length)
        && back.heads().allows(reply, 0, reply.length)) {
      replies.keep(entry(back, reply, prefix), account.index());
    }
  }

  private SubscriptionEntry entry(LinkSession to, byte[] subject, byte[] before) {
    WayBack kind =
        link.leaf() == null || link.leaf().isSolicited() ? WayBack.EXCLUSIVE : WayBack.YIELDING;
    LinkReceiver receiver =
        LinkReceiver.wayBack(to.role(), account.name(), to.heads(), origin, before, kind);
    receiver.meter(account.past().over(to.role()));
    receiver.place(own, 0);
    if (to.heads().takesOrigins()) {
      receiver.reaches(cluster -> true); // the requester's server passes it on to all clusters
    }
    return SubscriptionEntry.behind(receiver, to, to.outbound(), subject, null, 1);
  }

  /** The receiver of all replies that go on over a route. */
  private SubscriptionEntry onward(LinkSession route) {
    Map<Account, SubscriptionEntry> known = route.onwardReplies();
    SubscriptionEntry entry = known.get(account);
    if (entry == null) {
      if (known.size() % SWEEP_EVERY == 0) {
        known.keySet().removeIf(other -> !other.isLoaded()); // they come and go
      }
      entry = entry(route, new byte[0], new byte[0]);
      known.put(account, entry);
    }
    return entry;
  }

  /** Takes a reply on to the requester's server, or delivers it as if it was published here. */
  boolean deliverReply(Publication publication) {
    Message reply = publication.message();
    byte[] buffer = reply.buffer();
    int start = reply.subjectOffset();
    if (!ReplyPrefix.agree(own, buffer, start, ReplyPrefix.CLUSTER)) {
      return false;
    }
    FanOut fanOut = link.context().fanOut();
    LinkSession route =
        link.role() == LinkRole.GATEWAY
            ? replies.find(LinkRole.ROUTE, account.name(), buffer, start)
            : null;
    if (route != null) {
      return route
              .heads()
              .allows(buffer, start + prefix.length, reply.subjectLength() - prefix.length)
          && fanOut.send(responder, onward(route), publication);
    }
    reply.subject(start + prefix.length, reply.subjectLength() - prefix.length);
    return fanOut.routeNamed(
        responder,
        returned.match(buffer, reply.subjectOffset(), reply.subjectLength()),
        publication,
        null);
  }
}
