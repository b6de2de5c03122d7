package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.QueueFallback;
import io.natrium.kernel.interest.SubscriptionBudget;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.memory.Charge;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.LoopContext;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.session.FlightEvents;
import io.natrium.kernel.session.InputShare;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionLimits;
import io.natrium.kernel.session.WriteDeadline;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.PeerKind;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LeafTerms;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.StreamChannel;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another server as the router sees it: one receiver for all the interest of its clients, and a
 * publisher that is never paused. Owned by the loop of its channel.
 */
final class LinkSession implements LinkPort, SubscriptionOwner, WriteDeadline.Peer {

  private static final Logger LOG = LoggerFactory.getLogger(LinkSession.class);

  private final SessionEnvironment environment;
  private final SubscriptionBudget.Share heap;
  private final ServerLinks links;
  private final StreamChannel channel;
  private final long id;

  private final OutboundBuffer outbound;
  private final WriteDeadline writeDeadline;
  private final LoopContext context;
  private final Charge own;
  private final Charge input;
  private final Publication publication;
  private final Publication row = new Publication();
  private final LinkedAccounts accounts;
  private final LinkSenders senders;
  private final Map<Account, SubscriptionEntry> onwardReplies = new ConcurrentHashMap<>();
  private final AtomicBoolean slow = new AtomicBoolean();
  private volatile LinkSpec spec;

  /** Null for routes and gateways. */
  private LeafAccount leaf;

  private byte[] replyPrefix = {};
  private int rank;
  private QueueFallback queueFallback;
  private volatile TracePeer peer;
  private Account counted; // whose messages and bytes the next two are
  private long messages;
  private long bytes;
  private volatile long messagesBefore;
  private volatile long bytesBefore;
  private volatile int interests;

  LinkSession(
      SessionEnvironment environment,
      ServerLinks links,
      LinkSpec spec,
      StreamChannel channel,
      long id,
      OutboundBuffer outbound) {
    this.environment = environment;
    heap = environment.connections().subscriptions().share();
    this.links = links;
    this.senders = new LinkSenders(this, environment.accounts().hooks());
    this.spec = spec;
    this.channel = channel;
    this.id = id;

    this.outbound = outbound;
    this.writeDeadline = new WriteDeadline(channel, outbound, this);
    this.outbound.attach(channel, writeDeadline::watch);
    this.outbound.headers(true);
    this.context = environment.loops().of(channel.loop());
    this.publication = new Publication(context.memory());
    this.own = links.budget().link();
    this.input = links.budget().input();
    this.accounts = new LinkedAccounts(this, links, environment.accounts(), channel.loop());
  }

  LinkRole role() {
    return spec.role();
  }

  LinkHeads heads() {
    return spec.heads();
  }

  QueueFallback queueFallback() {
    if (queueFallback == null) {
      queueFallback = new QueueFallback();
    }
    return queueFallback;
  }

  /** The receivers by which gateways pass replies on to this route. Thread: any. */
  Map<Account, SubscriptionEntry> onwardReplies() {
    return onwardReplies;
  }

  LostInterest lostInterest() {
    return links.lostInterest();
  }

  GatewayReplies gatewayReplies() {
    return links.gatewayReplies();
  }

  @Override
  public void leadsTo(String name, Predicate<String> carried) {
    if (role() == LinkRole.GATEWAY) {
      replyPrefix = gatewayReplies().ownPrefix();
    }
    gatewayReplies().add(this, name, carried);
  }

  @Override
  public void rank(int nearer) {
    rank = nearer;
    accounts.all().forEach(LinkedAccount::rankAgain);
  }

  /** Measures the answer to a request, if the other server tracks its latency. */
  void timeResponder(Account account, Message request) {
    if (ResponderTiming.isAskedFor(request)
        && leaf == null
        && account.isLoaded()
        && environment.accounts().hasSystem()) {
      links
          .timings()
          .add(
              ResponderTiming.awaiting(
                  request, account.name(), environment.accounts().system(), outbound),
              account.index());
    }
  }

  /** Tells a receiver the place of its link among the gateways. */
  void place(LinkReceiver receiver) {
    receiver.place(replyPrefix, rank);
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public void introduce(String server, boolean traces) {
    peer = new TracePeer(kind(), id, server, "", traces);
    own.set(LinkBudget.LINK_BYTES); // until here, the protocol counts it as a handshake
    links.introduced(this);
  }

  LinkSenders senders() {
    return senders;
  }

  /** Completes when the read that the link may be handling has ended. Thread: any. */
  CompletableFuture<Void> afterRead() {
    try {
      return CompletableFuture.runAsync(() -> {}, channel.loop());
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** The stored subjects that the other server may read in an account, null for all. */
  ReadLimit readLimit(Account in) {
    if (leaf != null) {
      return leaf.session().authorization().readLimit(in);
    }
    // An account that is not loaded may have limits.
    if (in.isLoaded() && !in.limitsReads()) {
      return null;
    }
    return heads().appliesReadLimits() ? null : ReadLimit.NOTHING;
  }

  private PeerKind kind() {
    return switch (spec.role()) {
      case ROUTE -> PeerKind.ROUTER;
      case GATEWAY -> PeerKind.GATEWAY;
      case LEAF, HUB -> PeerKind.LEAF;
    };
  }

  @Override
  public TracePeer peer() {
    return peer;
  }

  /** The other server as the publisher of a message in an account. */
  TracePeer peer(String account) {
    TracePeer now = peer;
    return now == null ? null : new TracePeer(now.kind(), id, now.name(), account);
  }

  void traced(MessageTrace trace) {
    environment.events().traced(trace);
  }

  @Override
  public LinkTraffic traffic() {
    return new LinkTraffic(
        messagesBefore,
        bytesBefore,
        outbound.messages(),
        outbound.bytes(),
        outbound.pending(),
        interests);
  }

  /** The heap that the interest of the other server takes. */
  SubscriptionBudget.Share heap() {
    return heap;
  }

  /** Counts subjects that the other server is interested in. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // the loop alone writes it
  void countInterests(int change) {
    interests += change;
  }

  @Override
  public LinkAccount account(String name) {
    return accounts.get(name);
  }

  LinkedAccounts accounts() {
    return accounts;
  }

  /** A read was limited only because the rules of its account are unknown. */
  void missed(Account unloaded) {
    links.lookUp(unloaded.name(), PeerLookups.Need.URGENT);
  }

  /** Makes the link that of a leaf node or a hub, in its one account. */
  LinkedAccount bind(LeafAccount rules, LeafTerms terms, Account account) {
    spec = new LinkSpec(terms.role(), spec.heads(), spec.writes());
    leaf = rules;
    outbound.headers(terms.headers());
    LinkedAccount linked =
        new LinkedAccount(this, account.name(), LeafOrigin.of(terms.cluster(), terms.identity()));
    if (terms.isolated()) {
      linked.link().isolate();
    }
    accounts.bind(linked);
    linked.follow(account);
    return linked;
  }

  /** Null for routes and gateways. */
  LeafAccount leaf() {
    return leaf;
  }

  /** An account was loaded or removed. Thread: any. */
  void changed(String name) {
    channel.loop().execute(() -> accounts.changed(name));
  }

  /** Thread: any. */
  void reviewAccounts() {
    channel.loop().execute(accounts::review);
  }

  /** Closes the link once what is pending was sent. Thread: any. */
  void close() {
    channel.close(true);
  }

  @Override
  public void eachInterest(InterestListener listener) {
    accounts.all().forEach(account -> account.eachInterest(listener));
  }

  MatchCache cache(Account account) {
    return context.cache(account, spec.role());
  }

  /** The memory for a message that the link brings, valid until the end of the batch. */
  Publication publication() {
    return publication;
  }

  /** The view of messages that are delivered without a copy. */
  Publication row() {
    return row;
  }

  LoopContext context() {
    return context;
  }

  void count(Account account, int times, int size) {
    if (account != counted) {
      flushCounts();
      counted = account;
    }
    messages += times;
    bytes += (long) times * size;
  }

  @Override
  public WireSink wire() {
    return new Wire();
  }

  private final class Wire implements WireSink {

    @Override
    public boolean write(byte[] frame, int offset, int length) {
      int bits = outbound.append(frame, offset, length);
      if ((bits & OutboundBuffer.OVERFLOW) != 0) {
        onOverflow(outbound);
      }
      return bits != 0 && (bits & OutboundBuffer.OVERFLOW) == 0;
    }

    @Override
    public void flush() {
      outbound.requestFlush();
    }
  }

  @Override
  public OutboundBuffer outbound() {
    return outbound;
  }

  /** Whether there is memory for this link as one more leaf node. */
  boolean hasRoomAsLeafNode() {
    own.set(LinkBudget.LINK_BYTES);
    return links.budget().admitsLeafNode();
  }

  @Override
  public void hold(int held, int whole) {
    if (leaf != null && !leaf.isSolicited()) {
      leaf.session().input().hold(held, whole);
    } else {
      input.set(held > InputShare.FREE ? Math.max(held, whole) : 0);
    }
  }

  @Override
  public Duration sincePause() {
    return leaf == null ? ChronoUnit.FOREVER.getDuration() : leaf.session().pauses().sincePause();
  }

  @Override
  public void endBatch() {
    context.fanOut().endBatch();
    flushCounts();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // the loop alone writes the counts
  private void flushCounts() {
    if (messages > 0) {
      environment.traffic().over(role()).received(messages, bytes);
      counted.past().over(role()).received(messages, bytes);

      if (leaf != null) {
        leaf.session().received(messages, bytes);
        if (leaf.waits() != null) {
          leaf.waits().published(bytes);
        }
      }
      messagesBefore += messages;
      bytesBefore += bytes;
      messages = 0;
      bytes = 0;
    }
  }

  @Override
  public void countStale() {
    environment.traffic().over(role()).stale();
  }

  /** A link counts once, however often it is too slow. Thread: any. */
  private void countSlow() {
    if (slow.compareAndSet(false, true)) {
      environment.traffic().over(role()).slow();
      FlightEvents.slowConsumer(id, outbound.pending());
    }
  }

  @Override
  public void ended() {
    writeDeadline.stop();
    outbound.close(); // from here on it takes no messages, whatever the indexes still say
    accounts.end();
    heap.close();
    own.end();
    input.end();
    outbound.release();
    links.ended(this);
  }

  @Override
  public void onExhausted(SubscriptionEntry entry) {
    // Other servers count their deliveries themselves.
  }

  @Override
  public void onOverflow(OutboundBuffer ignored) {
    countSlow();
    LOG.warn(
        "{} - Slow Consumer Detected: the link is closed, because its backlog exceeds max_pending or the buffers",
        label());
    channel.close(false);
  }

  String label() {
    return channel.peer().host() + ':' + channel.peer().port();
  }

  @Override
  public SessionLimits limits() {
    return environment.limits().get();
  }

  @Override
  public Duration writeDeadline() {
    return spec.writes().deadline().orElseGet(() -> limits().writeDeadline());
  }

  /** Other than clients, servers that take a part may stay unless the configuration forbids it. */
  @Override
  public boolean onLate(boolean tookSome, String what) {
    boolean closes = spec.writes().closes().orElse(limits().closesOnWriteTimeout().orElse(false));
    boolean stays = tookSome && !closes;
    countSlow();
    LOG.info("{} - {}", label(), what);
    if (!stays) {
      outbound.close();
      channel.close(false);
    }
    return stays;
  }
}
