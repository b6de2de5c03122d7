package io.natrium.kernel.service;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.AuditObservers;
import io.natrium.kernel.account.MappingTable;
import io.natrium.kernel.account.PendingReplies;
import io.natrium.kernel.account.ServiceImport;
import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.PubAckMarkers;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.permission.LimitedReads;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.ImportRoute;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Takes requests into the account that exports the service, with a reply subject of its own. */
final class ServiceImportRoute extends ImportRoute {

  private static final byte[] NO_REPLY = {};

  private final Account from;
  private final ServiceImport service;
  private final boolean toSystem;
  private final OutboundBuffer gate;
  private final ReplyExpiry expiry;

  ServiceImportRoute(
      Account from,
      ServiceImport service,
      boolean toSystem,
      OutboundBuffer gate,
      ReplyExpiry expiry) {
    this.from = from;
    this.service = service;
    this.toSystem = toSystem;
    this.gate = gate;
    this.expiry = expiry;
  }

  @Override
  public boolean leadsToStream(String subject) {
    byte[] there = mapped(service.to(), service.remote(subject).getBytes(UTF_8));
    return PubAckMarkers.hasStream(service.to().index(), new String(there, UTF_8));
  }

  /** Other servers take the request into the account by themselves. */
  @Override
  public boolean isAnnounced() {
    return false;
  }

  @Override
  protected boolean repeats(ImportRoute other) {
    return other == this
        || (other instanceof ServiceImportRoute before && before.service.isOfOneExport(service));
  }

  @Override
  protected boolean cross(FanOut via, Publisher publisher, Message sent, Publication room) {
    Account to = service.to();
    byte[] subject = mapped(to, service.remote(sent.subject()).getBytes(UTF_8));
    ReadLimit reads = publisher.readLimitIn(to);
    Message message = reads == null ? sent : limited(reads, sent, subject);
    if (message == null) {
      return false;
    }
    ServiceTiming timing = ServiceTiming.begin(service, from, publisher, message);
    if (message.replyLength() == 0 && timing != null) {
      timing.badRequest(via);
      timing = null;
    }
    byte[] reply = reply(to, message, timing);
    if (reply == null) {
      return false;
    }
    byte[] headers = headers(via, publisher, message, subject);
    MessageTrace trace = via.trace();
    boolean only = trace != null && trace.only();
    boolean delivered;
    if (subject == MappingTable.DROPPED) {
      delivered = false; // whoever asks learns that nobody got it
    } else if (trace == null || !trace.isPublished()) {
      room.compose(subject, reply, headers, message);
      audit(publisher, room.message());
      delivered = via.passOn(to, publisher, room, trace);
    } else {
      audit(publisher, Message.of(new String(subject, UTF_8), null, null, message.payload()));
      TracedImport traced = new TracedImport(via, publisher, trace, to, message, room);
      delivered =
          service.allowTrace()
              ? traced.open(subject, reply, headers, back -> awaitTraces(to, back))
              : traced.closed(subject, reply, headers);
    }
    if (reply.length > 0 && (only || !delivered)) {
      PendingReplies.Route lost = to.replies().forget(reply);
      if (lost != null && timing != null && !only) {
        timing.unavailable(via);
      }
    }
    return delivered;
  }

  /** The system account only carries a request that was reported in the client's account. */
  private void audit(Publisher publisher, Message there) {
    AuditObservers audit = from.hooks().audit();
    if (!toSystem && audit.wants(there) && publisher.actor() != null) {
      audit.reportRequest(publisher.actor(), service.to().name(), there);
    }
  }

  /** An allow list names the subjects of the requester's account, so it proves nothing here. */
  private static Message limited(ReadLimit reads, Message sent, byte[] subject) {
    Message there =
        Message.of(new String(subject, UTF_8), sent.reply(), sent.headers(), sent.payload());
    Message allowed =
        LimitedReads.apply(
            reads.isDenyOnly() ? reads : ReadLimit.NOTHING, there, Integer.MAX_VALUE);
    if (allowed == there) {
      return sent;
    }
    return allowed == null
        ? null
        : Message.of(sent.subject(), sent.reply(), allowed.headers(), sent.payload());
  }

  /** Maps a subject by the mappings of an account; {@link MappingTable#DROPPED} if it is lost. */
  static byte[] mapped(Account account, byte[] subject) {
    MappingTable mappings = account.mappings();
    if (mappings == null) {
      return subject;
    }
    byte[] mapped = mappings.map(subject, 0, subject.length, ByteKey.probe());
    return mapped == null ? subject : mapped;
  }

  /** A subject in the other account by which traces come back; null if too many are awaited. */
  private byte[] awaitTraces(Account to, byte[] destination) {
    ServiceReplyRoute.subscribe(to, gate, expiry);
    byte[] subject =
        to.replies()
            .await(
                from,
                destination,
                AccountExport.ResponseType.STREAM,
                service.thresholdNanos(),
                null);
    expiry.awaited();
    return subject;
  }

  /** The reply subject for the service; null if too many replies are awaited. */
  private byte[] reply(Account to, Message message, ServiceTiming timing) {
    int length = message.replyLength();
    if (length == 0) {
      return NO_REPLY;
    }
    int start = message.replyOffset();
    byte[] original = Arrays.copyOfRange(message.buffer(), start, start + length);
    if (isAcknowledgement(original)) {
      return original;
    }
    ServiceReplyRoute.subscribe(to, gate, expiry);
    int inbox = timing == null ? RequestInfo.inboxOfFastBatch(original) : 0;
    byte[] subject =
        inbox > 0
            ? to.replies().awaitShared(from, original, inbox, service.thresholdNanos())
            : to.replies()
                .await(from, original, service.response(), service.thresholdNanos(), timing);
    expiry.awaited();
    return subject;
  }

  /** Such a reply subject crosses accounts unchanged, because clients read it (JS-030). */
  static boolean isAcknowledgement(byte[] reply) {
    return Arrays.mismatch(reply, JS_ACK) == JS_ACK.length;
  }

  private byte[] headers(FanOut via, Publisher publisher, Message message, byte[] subject) {
    String info;
    if (toSystem && publisher.requestInfo(false, false) == null) {
      // System services trust the header, and a client inside the server may pass on a stranger's.
      info = onlyAccount();
    } else if (via.outer() instanceof ServiceImportRoute outer) {
      boolean addsServer = !outer.service.share() && (service.share() || toSystem);
      info =
          RequestInfo.through(
              message, from.name(), addsServer ? publisher.requestInfo(false, true) : null);
    } else {
      info = publisher.requestInfo(service.share(), toSystem);
      if (RequestInfo.needsReply(subject, message)) {
        info = RequestInfo.withReply(info == null ? onlyAccount() : info, message.reply());
      }
    }
    if (info != null && toSystem && from.limitsReads()) {
      info = RequestInfo.withReadLimits(info);
    }
    return info == null ? null : RequestInfo.set(message, info);
  }

  private String onlyAccount() {
    return new JsonOut().beginObject().name("acc").value(from.name()).endObject().text();
  }
}
