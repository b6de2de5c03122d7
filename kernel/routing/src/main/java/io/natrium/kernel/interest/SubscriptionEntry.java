package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.outbound.DeliveryGate;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.Arrays;

/**
 * One subscription: a subject with an optional queue group, and a connection or a sink that gets
 * the messages.
 *
 * <p>Immutable but for its gate, which the lock of the buffer guards, and the sink and the owner,
 * which are dropped at the end so that a cached result does not keep a plugin's class loader alive.
 */
public final class SubscriptionEntry extends DeliveryGate implements Subscription {

  private volatile SubscriptionOwner owner;
  private final OutboundBuffer outbound;
  private final byte[] subject;
  private final byte[] queue;
  private final byte[] sid;
  private final boolean wire;
  private volatile MessageSink sink;
  private final SubjectMapper mapper;
  private final ImportTarget importTarget;
  private final LinkReceiver link;
  private final int weight;
  private volatile SubscriptionIndex home;
  private volatile DeliveryFilter filter;
  private volatile ReplyTracker replies;
  private volatile ReplyGate replyGate;
  private volatile MatchResult alone;
  private boolean offered;
  private boolean observer;
  private String stream = "";
  private int since; // a tick of RecentInterest; the index publishes it

  /**
   * Makes a subscription, which owns the arrays.
   *
   * @param queue null for none
   * @param sid null where the owner has none
   * @param sink called on the publisher's thread, null to send frames
   */
  public SubscriptionEntry(
      SubscriptionOwner owner,
      OutboundBuffer outbound,
      byte[] subject,
      byte[] queue,
      byte[] sid,
      MessageSink sink) {
    this(null, owner, outbound, subject, queue, sid, sink, null, null, null, 1);
  }

  private SubscriptionEntry(
      SubscriptionEntry followed,
      SubscriptionOwner owner,
      OutboundBuffer outbound,
      byte[] subject,
      byte[] queue,
      byte[] sid,
      MessageSink sink,
      SubjectMapper mapper,
      ImportTarget importTarget,
      LinkReceiver link,
      int weight) {
    super(followed);
    this.owner = owner;
    this.outbound = outbound;
    this.subject = subject;
    this.queue = queue;
    this.sid = sid;
    this.wire = sink == null && importTarget == null;
    this.sink = sink;
    this.mapper = mapper;
    this.importTarget = importTarget;
    this.link = link;
    this.filter = link;
    this.weight = weight;
  }

  /** The interest of another server, with the number of its queue members. */
  public static SubscriptionEntry behind(
      LinkReceiver link,
      SubscriptionOwner owner,
      OutboundBuffer outbound,
      byte[] subject,
      byte[] queue,
      int weight) {
    return new SubscriptionEntry(
        null, owner, outbound, subject, queue, null, null, null, null, link, weight);
  }

  /** A subscription that takes messages to another account. */
  public static SubscriptionEntry leaving(
      SubscriptionOwner owner, OutboundBuffer outbound, byte[] subject, ImportTarget importTarget) {
    return new SubscriptionEntry(
        null, owner, outbound, subject, null, null, null, null, importTarget, null, 1);
  }

  /**
   * A shadow of this subscription in another account, which shares its limit.
   *
   * @param there the subject in that account
   * @param back maps the subjects there to those here
   */
  public SubscriptionEntry shadow(byte[] there, SubjectMapper back) {
    SubscriptionEntry shadow =
        new SubscriptionEntry(
            this, owner, outbound, there, queue, sid, sink, back, null, link, weight);
    shadow.filter = filter;
    shadow.replies = replies;
    shadow.stream = stream;
    shadow.observer = observer;
    return shadow;
  }

  public SubscriptionOwner owner() {
    return owner;
  }

  public OutboundBuffer outbound() {
    return outbound;
  }

  public byte[] subjectBytes() {
    return subject;
  }

  public byte[] queueBytes() {
    return queue;
  }

  public byte[] sid() {
    return sid;
  }

  /** True if messages are sent as frames. */
  public boolean isWire() {
    return wire;
  }

  /** Null for frames and after the end. */
  public MessageSink sink() {
    return sink;
  }

  /** Sets or removes the filter; the caller then calls {@link #touch}. */
  public void filter(DeliveryFilter newFilter) {
    filter = newFilter;
  }

  /** Sets or removes the tracker of replies; the caller then calls {@link #touch}. */
  public void replies(ReplyTracker tracker) {
    replies = tracker;
    alone = null;
  }

  public ReplyTracker replies() {
    return replies;
  }

  /** Null unless it has awaited a PubAck that a subscriber's reply could overtake. */
  public ReplyGate replyGate() {
    return replyGate;
  }

  /** Sets the gate unless it has one, and gives the one that it has. Thread: any. */
  public ReplyGate replyGate(ReplyGate first) {
    home.locked(
        () -> {
          if (replyGate == null) {
            replyGate = first;
            touch();
          }
        });
    return replyGate;
  }

  /** True if the subscriber gets messages on a matching literal subject. */
  boolean takes(byte[] literal) {
    byte[] own = mapped(literal);
    return own != null && !denies(own);
  }

  /** The filter, or null. */
  public DeliveryFilter filter() {
    return filter;
  }

  /** True if a filter keeps messages from the subscriber; the subject is the one it is shown. */
  public boolean denies(byte[] told) {
    DeliveryFilter now = filter;
    return now != null && now.denies(told, queue);
  }

  /**
   * The result for messages that it alone gets; null if their subject or its group matters. The
   * caller applies the rules of a link.
   */
  MatchResult alone() {
    if (queue != null || mapper != null || filter != link || isOnEachServer()) {
      return null;
    }
    MatchResult result = alone;
    if (result == null || (result.formsRuns() && replyGate != null)) {
      result = MatchResult.only(this);
      alone = result;
    }
    return result;
  }

  /** The subject that the subscriber is shown, or null if it does not get the message. */
  byte[] mapped(byte[] literal) {
    return mapper == null ? literal : mapper.map(literal);
  }

  /** True if it follows a subscription of another account. */
  public boolean isShadow() {
    return mapper != null;
  }

  /** True if traces come along to the account of the followed subscription. */
  public boolean allowsTrace() {
    return mapper == null || mapper.allowsTrace();
  }

  /** Null if messages stay in the account. */
  public ImportTarget importTarget() {
    return importTarget;
  }

  /** The other server whose interest it is, null for a client here. */
  public LinkReceiver link() {
    return link;
  }

  /** True if it is the interest of another cluster. */
  public boolean isGateway() {
    return link != null && link.role() == LinkRole.GATEWAY;
  }

  /** True if it is the interest of a leaf node or a hub, of this server or of its cluster. */
  public boolean isBehindLeafLink() {
    return link != null && link.origin() != null;
  }

  /** Members of the queue group behind it. */
  public int weight() {
    return weight;
  }

  /** Marks the entry as a service that each server offers. Called before it enters an index. */
  public void markOffered() {
    offered = true;
  }

  /** True if the first server of a cluster or supercluster that gets a message serves it. */
  public boolean isOnEachServer() {
    return offered || observer || (importTarget != null && !importTarget.isAnnounced());
  }

  /** Notes what its sink does with the messages. Called before it enters an index. */
  public void describe(MessageSink bySink) {
    stream = bySink.stream();
    observer = bySink.isObserver();
  }

  /** True if it sees messages without being their receiver; see {@link MessageSink#isObserver}. */
  public boolean isObserver() {
    return observer;
  }

  public boolean feedsStream() {
    return !stream.isEmpty();
  }

  /** True if both would pass a message to the same stream under the same subject. */
  boolean feedsSameStream(SubscriptionEntry other, byte[] literal) {
    return outbound == other.outbound
        && stream.equals(other.stream)
        && Arrays.equals(mapped(literal), other.mapped(literal));
  }

  void home(SubscriptionIndex index) {
    since = RecentInterest.now();
    home = index;
  }

  SubscriptionIndex home() {
    return home;
  }

  int since() {
    return since;
  }

  /** Removes it from its index. Thread: any. */
  public void leave() {
    SubscriptionIndex index = home;
    if (index != null) {
      index.remove(this);
    }
  }

  /** Tells its index that it changed. Thread: any. */
  public void touch() {
    SubscriptionIndex index = home;
    if (index != null) {
      index.changed(this);
    }
  }

  /** True if it takes several messages at once. */
  boolean takesRuns() {
    return importTarget == null && replies == null && replyGate == null && !observer;
  }

  /** Lets go of the owner, and lets the messages pass that have matched already. Thread: any. */
  public void disown() {
    owner = SubscriptionOwner.NONE;
  }

  /** Likewise for a receiver of frames, whose buffer those messages may still overflow. */
  public void disown(SubscriptionOwner standIn) {
    owner = standIn;
  }

  /** Ends the subscription: nothing is delivered from here on. Thread: any. */
  public void end() {
    outbound.shut(this);
    sink = null;
    owner = SubscriptionOwner.NONE;
  }

  @Override
  public boolean isActive() {
    return owner != SubscriptionOwner.NONE;
  }

  /** Thread: any. */
  public boolean ended() {
    return outbound.isShut(this);
  }

  /** True if it got its last message. Thread: any. */
  public boolean exhausted() {
    return outbound.isExhausted(this);
  }

  /** True if it ends after a number of messages. Thread: any. */
  boolean limited() {
    return outbound.isLimited(this);
  }

  @Override
  public String subject() {
    return new String(subject, UTF_8);
  }

  @Override
  public String queue() {
    return queue == null ? null : new String(queue, UTF_8);
  }

  @Override
  public long delivered() {
    return outbound.delivered(this);
  }

  /** The number of messages after which it ends, 0 for never. */
  public long most() {
    return outbound.most(this);
  }
}
