package io.natrium.kernel.service;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.MappingTable;
import io.natrium.kernel.account.PendingReplies;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.ImportRoute;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.account.AccountExport.ResponseType;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Takes answers back to the account of whoever asked. */
final class ServiceReplyRoute extends ImportRoute {

  private static final byte[] NO_REPLY = {};

  private final Account account;
  private final OutboundBuffer gate;
  private final ReplyExpiry expiry;

  private ServiceReplyRoute(Account account, OutboundBuffer gate, ReplyExpiry expiry) {
    this.account = account;
    this.gate = gate;
    this.expiry = expiry;
  }

  /** Subscribes an account's replies once, with a gate in place of a buffer. */
  static void subscribe(Account account, OutboundBuffer gate, ReplyExpiry expiry) {
    PendingReplies replies = account.replies();
    if (!replies.isSubscribed()) {
      replies.subscribe(
          SubscriptionEntry.leaving(
              SubscriptionOwner.NONE,
              gate,
              replies.pattern(),
              new ServiceReplyRoute(account, gate, expiry)));
    }
  }

  /** A reply may pass several times, each time to another account. */
  @Override
  protected boolean repeats(ImportRoute other) {
    return false;
  }

  @Override
  protected boolean isOnlyHere() {
    return true;
  }

  @Override
  protected boolean cross(FanOut via, Publisher publisher, Message message, Publication room) {
    int start = message.subjectOffset();
    int end = start + message.subjectLength();
    PendingReplies.Route route =
        account.replies().find(message.buffer(), start, message.subjectLength());
    if (route == null) {
      return false;
    }
    byte[] own = Arrays.copyOfRange(message.buffer(), start, end);
    boolean last =
        route.response() == ResponseType.SINGLETON
            || message.payloadLength() + message.headerLength() == 0;
    MessageTrace trace = via.trace();
    if (trace != null && trace.only()) {
      // The answer itself is still to come.
      return new TracedImport(via, publisher, trace, route.requester(), message, room)
          .closed(route.subject(), NO_REPLY, null);
    }
    ServiceTiming timing =
        last && route.timing() instanceof ServiceTiming measured ? measured : null;
    byte[] reply = reply(route, message);
    if (reply == null) {
      return false;
    }
    room.origin(Origin.ofResponse(route.subject(), 0, route.subject().length));
    byte[] subject = ServiceImportRoute.mapped(route.requester(), route.subject());
    boolean delivered;
    if (subject == MappingTable.DROPPED) {
      delivered = false;
    } else if (trace == null || !trace.isPublished()) {
      room.compose(subject, reply, null, message);
      delivered = via.passOn(route.requester(), publisher, room, trace);
    } else {
      delivered =
          new TracedImport(via, publisher, trace, route.requester(), message, room)
              .closed(subject, reply, null);
    }
    if (timing != null && delivered) {
      timing.answered(via, publisher);
    } else if (timing != null) {
      timing.abandoned(via);
    }
    if (last || !delivered) {
      account.replies().forget(own);
    } else {
      route.touch();
    }
    return delivered;
  }

  /** A reply with a reply subject gets another one in the requester's account. */
  private byte[] reply(PendingReplies.Route route, Message message) {
    int length = message.replyLength();
    if (length == 0) {
      return NO_REPLY;
    }
    int start = message.replyOffset();
    byte[] original = Arrays.copyOfRange(message.buffer(), start, start + length);
    if (ServiceImportRoute.isAcknowledgement(original)) {
      return original;
    }
    subscribe(route.requester(), gate, expiry);
    byte[] subject =
        route
            .requester()
            .replies()
            .await(account, original, route.response(), route.threshold(), null);
    expiry.awaited();
    return subject;
  }
}
