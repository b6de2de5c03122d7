package io.natrium.kernel.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.QueueGroup;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.NotDelivered;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayList;
import java.util.List;

/** Delivers a traced message and notes the result for each receiver. Owned like the fan-out. */
final class TracedDelivery {

  private final FanOut fanOut;
  private final LoopContext context;
  private MessageTrace trace;

  TracedDelivery(FanOut fanOut, LoopContext context) {
    this.fanOut = fanOut;
    this.context = context;
  }

  MessageTrace current() {
    return trace;
  }

  /** Replaces the current trace and gives the former one; null for none. */
  MessageTrace swap(MessageTrace other) {
    MessageTrace former = trace;
    trace = other;
    return former;
  }

  /** Delivers the traced message in an account; {@code service} leaves out exported streams. */
  boolean deliver(Account account, Publisher publisher, Publication publication, boolean service) {
    MatchResult match = match(context.cache(account), publication);
    return deliver(match, match.groups(), publisher, publication, service);
  }

  /** Delivers a traced message of another server, which names the queue groups to pick from. */
  boolean deliver(
      MatchCache cache, Publisher publisher, Publication publication, List<byte[]> queues) {
    MatchResult match = match(cache, publication);
    List<QueueGroup> groups = new ArrayList<>();
    for (QueueGroup group : match.named()) {
      if (SingleDelivery.isNamed(group, queues)) {
        groups.add(group);
      }
    }
    return deliver(match, groups.toArray(new QueueGroup[0]), publisher, publication, false);
  }

  private static MatchResult match(MatchCache cache, Publication publication) {
    Message message = publication.message();
    return cache.withDenied(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  private boolean deliver(
      MatchResult match,
      QueueGroup[] groups,
      Publisher publisher,
      Publication publication,
      boolean service) {
    if (!trace.only()) {
      context.expectPubAck(publisher, match, publication);
    }
    LinkDelivery links = new LinkDelivery();
    boolean delivered = false;
    for (Target target : match.plain()) {
      if (SingleDelivery.gets(target, service)) {
        delivered |= offer(match, target, publisher, publication, links);
      }
    }
    for (QueueGroup nearest : groups) {
      boolean taken = false;
      for (QueueGroup group = nearest; group != null && !taken; group = group.fallback()) {
        Target[] members = group.members();
        int start = group.pick(fanOut.nextRandom());
        for (int i = 0; i < members.length && !taken; i++) {
          Target member = members[(start + i) % members.length];
          taken =
              SingleDelivery.gets(member, service)
                  && offer(match, member, publisher, publication, links);
        }
      }
      delivered |= taken;
    }
    return delivered
        | links.each((link, names, length) -> pass(publisher, link, publication, names, length));
  }

  /** Delivers to a receiver here, or notes another server; true if either takes the message. */
  private boolean offer(
      MatchResult match,
      Target target,
      Publisher publisher,
      Publication publication,
      LinkDelivery links) {
    SubscriptionEntry entry = target.entry();
    if (!target.isLink()) {
      return deliverTo(match, target, publisher, publication);
    }
    if (fanOut.isEcho(publisher, entry)) {
      return false;
    }
    if (entry.denies(target.subject() == null ? match.subject() : target.subject())) {
      TracePeer peer = entry.owner().peer();
      if (peer != null) {
        trace.passed(peer, "", NotDelivered.SUBSCRIPTION_DENIES);
      }
      return false;
    }
    return links.add(target, entry.queueBytes());
  }

  /** Sends the message on to another server, which adds its own part of the trace. */
  private boolean pass(
      Publisher publisher, Target link, Publication publication, byte[] names, int namesLength) {
    TracePeer peer = link.entry().owner().peer();
    if (peer == null) {
      return false;
    }
    if (trace.only() && !peer.traces()) {
      trace.passed(peer, "", NotDelivered.NO_SUPPORT);
      return true;
    }
    String hop = trace.nextHop();
    Publication marked = trace.isPublished() ? marked(publication, hop) : publication;
    MessageTrace former = swap(null);
    boolean sent;
    try {
      sent =
          namesLength == 0
              ? fanOut.deliverTo(publisher, link, marked)
              : fanOut.deliverTo(publisher, link, marked, names, namesLength);
    } finally {
      trace = former;
    }
    trace.passed(
        peer,
        hop,
        !sent ? NotDelivered.CLIENT_CLOSED : peer.traces() ? null : NotDelivered.UNTRACED);
    return sent;
  }

  private static Publication marked(Publication publication, String hop) {
    Message message = publication.message();
    Publication marked = new Publication();
    marked.replyPrefix(publication.replyPrefix());
    marked.inherit(publication);
    marked.compose(
        message.subject().getBytes(UTF_8),
        message.replyLength() == 0 ? new byte[0] : message.reply().getBytes(UTF_8),
        HeaderBlock.with(HeaderBlock.of(message), TraceRequest.HOP, hop),
        message);
    return marked;
  }

  private boolean deliverTo(
      MatchResult match, Target target, Publisher publisher, Publication publication) {
    SubscriptionEntry entry = target.entry();
    if (entry.importTarget() != null) {
      return fanOut.deliverTo(publisher, target, publication);
    }
    byte[] told = target.subject() == null ? match.subject() : target.subject();
    TracePeer peer = entry.owner().peer();
    boolean traced = peer != null;
    if (traced && entry.isShadow()) {
      trace.streamExport(peer.account(), new String(told, UTF_8));
      traced = entry.allowsTrace() || !trace.isPublished();
      if (!traced && trace.only()) {
        return true;
      }
    }
    NotDelivered reason = refusal(entry, told, publisher);
    if (reason == null && !trace.only() && !delivered(publisher, target, publication)) {
      reason = afterwards(entry, publisher);
    }
    MessageSink sink = entry.sink();
    String stream = sink == null ? "" : sink.stream();
    if (!stream.isEmpty()) {
      trace.stored(stream, new String(told, UTF_8), reason);
    } else if (traced) {
      String queue = entry.queue();
      trace.egress(peer, entry.subject(), queue == null ? "" : queue, reason);
    }
    return reason == null;
  }

  private static NotDelivered refusal(SubscriptionEntry entry, byte[] told, Publisher publisher) {
    if (entry.outbound() == publisher.outbound() && !publisher.echo()) {
      return NotDelivered.NO_ECHO;
    }
    return entry.denies(told) ? NotDelivered.SUBSCRIPTION_DENIES : null;
  }

  /** Drops the trace meanwhile: a sink may publish in turn, which is another message. */
  private boolean delivered(Publisher publisher, Target target, Publication publication) {
    MessageTrace former = swap(null);
    try {
      return fanOut.deliverTo(publisher, target, publication);
    } finally {
      trace = former;
    }
  }

  private static NotDelivered afterwards(SubscriptionEntry entry, Publisher publisher) {
    if (entry.exhausted()) {
      return NotDelivered.AUTO_UNSUBSCRIBED;
    }
    if (entry.ended()) {
      return NotDelivered.SUBSCRIPTION_CLOSED;
    }
    return publisher.dropsWhenStalled() && entry.outbound().stalled()
        ? NotDelivered.BEHIND
        : NotDelivered.CLIENT_CLOSED;
  }
}
