package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.interest.SubscriptionTable;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.permission.LimitedReads;
import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.Pausable;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Wire;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * One account of a link: the interest of the other server in it. The server need not have loaded
 * the account. Owned by the link's loop.
 */
final class LinkedAccount implements LinkAccount, Publisher {

  /** Queue members of one server that make a difference to the others. */
  static final int MOST_WEIGHT = 1 << 20;

  /** Fewer bytes are copied, so that they join the run of the messages around them. */
  private static final int SHORTEST_ROW = 1 << 10;

  /** So many origins may stay without interest, which a gateway that brings messages never has. */
  private static final int KEPT_ORIGINS = 64;

  private static final byte[] NO_PREFIX = {};
  private static final byte[] NO_RESPONDERS = "NATS/1.0 503\r\n\r\n".getBytes(US_ASCII);

  private final LinkSession link;
  private final String name;

  /** Itself, or the one of whose {@link #origins} it is a part. */
  private final LinkedAccount whole;

  private final LinkReceiver receiver;
  private final StreamDelivery delivery = new StreamDelivery();
  private final SubscriptionTable interests = new SubscriptionTable();

  /**
   * The parts of a route or a gateway that belong to leaf nodes, by their origin cluster. Any
   * thread reads the keys.
   */
  private final Map<String, LinkedAccount> origins = new ConcurrentHashMap<>();

  /** Null while it is neither loaded nor relayed. */
  private Account account;

  /** Null until such a message comes. */
  private PrefixedMessages prefixed;

  LinkedAccount(LinkSession link, String name, LeafOrigin origin) {
    this(link, name, origin, null);
  }

  private LinkedAccount(LinkSession link, String name, LeafOrigin origin, LinkedAccount whole) {
    this.whole = whole == null ? this : whole;
    this.link = link;
    this.name = name;
    this.receiver = new LinkReceiver(link.role(), name, link.heads(), origin);
    if (link.role() == LinkRole.GATEWAY) {
      receiver.reaches(this.whole.origins::containsKey);
    }
    link.place(receiver);
  }

  void rankAgain() {
    link.place(receiver);
    origins.values().forEach(part -> link.place(part.receiver));
    if (account != null) {
      account.index().invalidate();
    }
  }

  String name() {
    return name;
  }

  /** Enters the interest in the index of the account. */
  void follow(Account current) {
    if (account == current) {
      return;
    }
    account = current;
    receiver.meter(current.past().over(link.role()));
    receiver.readLimit(() -> link.readLimit(current));
    interests.forEach(account.index()::add);
    origins.values().forEach(part -> part.follow(current));
  }

  /** Lets go of an account in which it has no interest. */
  void unfollow() {
    account = null;
    prefixed = null;
    origins.values().forEach(LinkedAccount::unfollow);
  }

  boolean hasInterest() {
    return !interests.isEmpty() || origins.values().stream().anyMatch(LinkedAccount::hasInterest);
  }

  /** Itself, or its successor if the link has forgotten it while a plugin kept it. */
  private LinkedAccount current() {
    LinkedAccount now = link.accounts().get(name);
    return whole == this ? now : now.ofLeaves(receiver.origin().cluster());
  }

  @Override
  public LinkedAccount ofLeaves(String origin) {
    LinkedAccount part = origins.get(origin);
    if (part == null) {
      // Leaf nodes come and go, each with a name.
      if (origins.size() >= KEPT_ORIGINS && Integer.bitCount(origins.size()) == 1) {
        origins.values().removeIf(other -> other.interests.isEmpty());
      }
      part = new LinkedAccount(link, name, LeafOrigin.of(origin, ""), this);
      part.follow(account);
      origins.put(origin, part);
    }
    return part;
  }

  @Override
  public void interest(byte[] subject, byte[] queue, int weight) {
    if (!Subjects.isValid(subject, 0, subject.length)) {
      throw new IllegalArgumentException("not a valid subject");
    }
    if (link.accounts().hasEnded()) {
      return; // nothing would remove it
    }
    if (account == null && current() != this) {
      current().interest(subject, queue, weight);
      return;
    }
    if (weight > 0 && (account == null || !account.isLoaded())) {
      link.accounts().relayInterest(whole);
    }
    SubscriptionEntry former = interests.find(subject, queue);
    SubscriptionEntry entry =
        weight <= 0
            ? null
            : SubscriptionEntry.behind(
                receiver,
                link,
                link.outbound(),
                subject.clone(),
                queue == null ? null : queue.clone(),
                queue == null ? 1 : Math.min(weight, MOST_WEIGHT));
    if (former != null) {
      interests.remove(former);
    }
    if (entry != null) {
      interests.add(entry);
    }
    link.heap().add(entry);
    link.heap().remove(former);
    link.countInterests((entry == null ? 0 : 1) - (former == null ? 0 : 1));
    if (link.leaf() != null) {
      link.leaf().changed(former, entry, interests.size());
    }
    if (account != null) {
      replace(former, entry);
    }
    if (former != null) {
      // What has matched is still sent. The peer may want it through another interest, or pass it
      // on to another member of the queue group.
      former.disown(new FormerOwner(new WeakReference<>(link)));
    }
  }

  /** Owns withdrawn interest. An idle connection may keep that, and must not keep the link. */
  private record FormerOwner(WeakReference<SubscriptionOwner> link) implements SubscriptionOwner {

    @Override
    public void onOverflow(OutboundBuffer outbound) {
      SubscriptionOwner owner = link.get();
      if (owner != null) {
        owner.onOverflow(outbound);
      }
    }
  }

  private void replace(SubscriptionEntry former, SubscriptionEntry entry) {
    if (former != null && entry != null) {
      account.index().replace(former, entry);
    } else if (entry != null) {
      account.index().add(entry);
    } else if (former != null) {
      account.index().remove(former);
    }
  }

  @Override
  public PublishResult publish(Message message, List<byte[]> queues) {
    Message verified = link.senders().verified(message);
    return verified == null
        ? PublishResult.NO_INTEREST
        : publish(verified, Origin.ofPeer(verified), queues, null);
  }

  /** Publishes to some queue groups and some subscriptions; null stands for all of either. */
  PublishResult publish(
      Message sent, Origin origin, List<byte[]> queues, Predicate<SubscriptionEntry> receivers) {
    if (account == null) {
      return relay(sent, queues);
    }
    ReadLimit reads = link.readLimit(account);
    Message message =
        reads == null ? sent : LimitedReads.apply(reads, sent, link.limits().maxPayload());
    if (message != sent && !account.isLoaded()) {
      link.missed(account);
    }
    if (message == null) {
      return PublishResult.NO_INTEREST; // DENIED would let any client close the connection
    }
    if (link.leaf() != null && account.hooks().audit().wants(message)) {
      account.hooks().audit().reportRequest(actor(), account.name(), message);
    }
    FanOut fanOut = link.context().fanOut();
    Publication publication = link.publication();
    if (!publication.fits(null, message)) {
      fanOut.endRun();
      publication.rewind();
    }
    boolean mapped =
        ReplyPrefix.begins(message.buffer(), message.replyOffset(), message.replyLength());
    byte[] prefix = mapped ? prefixed().takePrefix(message) : NO_PREFIX;
    mapped &= link.role() != LinkRole.LEAF; // a leaf node shall not divert the messages of others
    publication.replyPrefix(mapped ? prefix : NO_PREFIX);
    publication.origin(origin);
    if (StreamDelivery.is(message)) {
      delivery.add(message, publication);
    } else {
      publication.add(null, message);
    }
    link.count(account, 1, message.headerLength() + message.payloadLength());
    link.timeResponder(account, message);
    if (mapped && account.isLoaded()) { // no responder is here otherwise
      prefixed.keepWayBack(publication.message());
    }
    boolean delivered =
        isReturnedReply(message)
            ? prefixed().deliverReply(publication)
            : route(publication, queues, receivers, mapped);
    // The sender may have given it to a stream that has taken over the subject, too.
    if (!delivered
        && receivers == null
        && message.replyLength() > 0
        && account.drained().matches(message)
        && !account.index().isWantedElsewhere(message, queues == null ? List.of() : queues)) {
      tellNoResponders(message);
    }
    return delivered ? PublishResult.DELIVERED : PublishResult.NO_INTEREST;
  }

  private PublishResult relay(Message message, List<byte[]> queues) {
    LinkedAccount now = current();
    link.accounts().relayMessages(now.whole, isReturnedReply(message));
    return now.account == null ? PublishResult.NO_INTEREST : now.publish(message, queues);
  }

  private void tellNoResponders(Message request) {
    if (StreamDelivery.is(request) || !Subjects.isValidLiteral(request.reply())) {
      return; // a consumer would take any answer for an acknowledgement
    }
    Publication status = new Publication();
    status.encode(Message.of(request.reply(), null, NO_RESPONDERS, new byte[0]));
    FanOut fanOut = link.context().fanOut();
    fanOut.endRun();
    fanOut.deliverIn(account, Publisher.SERVER, status);
  }

  private boolean isReturnedReply(Message message) {
    return link.leaf() == null
        && ReplyPrefix.begins(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  private PrefixedMessages prefixed() {
    if (prefixed == null) {
      prefixed = new PrefixedMessages(link, account, receiver.origin());
    }
    return prefixed;
  }

  private boolean route(
      Publication publication,
      List<byte[]> queues,
      Predicate<SubscriptionEntry> receivers,
      boolean alone) {
    FanOut fanOut = link.context().fanOut();
    Message copy = publication.message();
    MessageTrace trace =
        copy.headerLength() == 0 || receivers != null
            ? null
            : LinkTraces.begin(copy, account, link.peer(name));
    if (trace != null) {
      boolean found = fanOut.routeTraced(this, link.cache(account), publication, queues, trace);
      link.traced(trace);
      return found;
    }
    MatchResult match =
        link.cache(account)
            .matchAmong(receivers, copy.buffer(), copy.subjectOffset(), copy.subjectLength());
    if (queues != null && queues.isEmpty() && !alone) {
      return match.plain().length > 0 && fanOut.route(this, match, publication);
    }
    boolean delivered = fanOut.routeNamed(this, match, publication, queues);
    boolean passedOn = false;
    for (int i = 0; link.role() == LinkRole.ROUTE && i < queues.size(); i++) {
      if (!delivered || !match.hasGroup(queues.get(i))) {
        passedOn |= passOn(publication, queues.get(i));
      }
    }
    return delivered || passedOn;
  }

  private boolean passOn(Publication publication, byte[] queue) {
    SubscriptionEntry other =
        link.queueFallback().find(account.index(), publication.message(), queue);
    return other != null && link.context().fanOut().send(Publisher.SERVER, other, publication);
  }

  /** Delivers from the link's own bytes, in which all behind the subject is what receivers get. */
  @Override
  public void publishRow(Message first, int times, int stride) {
    byte[] buffer = first.buffer();
    int tail = first.subjectOffset() + first.subjectLength() + 1;
    int payload = first.payloadOffset();
    int size = first.payloadLength();
    if (times * stride < SHORTEST_ROW
        || account == null
        || readLimitIn(account) != null
        || isReturnedReply(first)
        || link.senders().refuses(first)
        || payload != tail + Wire.digits(size) + 2
        || buffer[payload - 2] != '\r') {
      LinkAccount.super.publishRow(first, times, stride);
      return;
    }
    link.count(account, times, size);
    MatchCache cache = link.cache(account);
    MatchResult match =
        times == 1
            ? cache.match(buffer, first.subjectOffset(), first.subjectLength())
            : cache.matchLasting(buffer, first.subjectOffset(), first.subjectLength());
    Publication row = link.row();
    row.message()
        .wrap(buffer)
        .subject(first.subjectOffset(), first.subjectLength())
        .headers(payload, 0)
        .payload(payload, size);
    row.tail(tail, payload + size + 2 - tail);
    row.origin(Origin.ofPeer(first));
    FanOut fanOut = link.context().fanOut();
    for (int left = times; left > 0; row.advance(stride)) {
      left -= fanOut.route(this, match, row, left, stride);
    }
    fanOut.endRun();
    row.clear();
  }

  Collection<SubscriptionEntry> entries() {
    return interests;
  }

  boolean has(byte[] subject, byte[] queue) {
    return interests.find(subject, queue) != null;
  }

  void eachInterest(InterestListener listener) {
    interests.forEach(
        entry -> listener.changed(name, entry.subjectBytes(), entry.queueBytes(), entry.weight()));
    origins.values().forEach(part -> part.eachInterest(listener));
  }

  /** Ends all interest. */
  void end() {
    origins.values().forEach(LinkedAccount::end);
    if (account != null) {
      account.index().end(receiver);
      link.lostInterest().remove(account.index(), interests);
    }
  }

  @Override
  public LinkReceiver link() {
    return receiver;
  }

  @Override
  public OutboundBuffer outbound() {
    return link.outbound();
  }

  /** A link gets nothing back that it brought. */
  @Override
  public boolean echo() {
    return false;
  }

  @Override
  public String requestInfo(boolean detailed, boolean server) {
    return link.leaf() == null ? null : link.leaf().session().requestInfo(detailed, server);
  }

  @Override
  public Actor actor() {
    return link.leaf() == null ? null : link.leaf().session().actor();
  }

  @Override
  public ReadLimit readLimitIn(Account other) {
    return link.readLimit(other);
  }

  @Override
  public Pausable pausable() {
    return link.leaf() == null ? null : link.leaf().waits();
  }

  @Override
  public long roundTrip() {
    return link.leaf() == null ? 0 : link.leaf().session().roundTrip();
  }
}
