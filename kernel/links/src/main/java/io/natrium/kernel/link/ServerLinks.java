package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.interest.RecentInterest;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.spi.Registration;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.Links;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.transport.StreamChannel;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The kernel's side of {@link Links}. Thread: any but where the contract names the loop. */
public final class ServerLinks {

  /** Names that were looked up are remembered. A public key has 56 characters. */
  private static final int MAX_LOOKUP_NAME = 256;

  private final SessionEnvironment environment;
  private final InterestLedger ledger = new InterestLedger();
  private final LostInterest lostInterest;
  private final RelayedAccounts relayed;
  private final PeerLookups lookups;
  private final LinkBudget budget;
  private final SenderAnnouncements senders;
  private final Set<LinkSession> withoutReadLimits = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasGateways = new AtomicBoolean();
  private final GatewayReplies gatewayReplies;
  private final PassingInterest timings;
  private final Advertisements advertisements;
  private final Map<LinkSession, Runnable> open =
      new ConcurrentHashMap<>(); // with what its end runs
  private volatile boolean isClosed;

  /**
   * Makes the links of a server.
   *
   * @param background for what clients shall not wait for; one thread
   */
  public ServerLinks(
      SessionEnvironment environment,
      ScheduledExecutorService background,
      Advertisements advertisements,
      Supplier<String> serverId) {
    MemoryBudget memory = environment.accounts().memory();
    this.budget = new LinkBudget(memory);
    this.gatewayReplies =
        new GatewayReplies(
            () -> ReplyPrefix.of(advertisements.current().cluster(), serverId.get()),
            new PassingInterest(background, RecentInterest.NANOS, memory));
    this.timings = new PassingInterest(background, ResponderTiming.NANOS, memory);
    this.environment = environment;
    this.advertisements = advertisements;
    this.senders = new SenderAnnouncements(environment);
    this.lostInterest = new LostInterest(background);
    this.relayed = new RelayedAccounts(environment.accounts(), ledger);
    this.lookups = new PeerLookups(System::nanoTime, relayed.max());
    environment.accounts().observe(ledger);
    environment.accounts().observe(new AccountWatch());
  }

  private final class AccountWatch implements Accounts.Listener {

    @Override
    public void added(Account account) {
      lookups.loaded(account.name());
      open.keySet().forEach(link -> link.changed(account.name()));
    }

    @Override
    public void removed(Account account) {
      open.keySet().forEach(link -> link.changed(account.name()));
    }
  }

  public LinkPort open(LinkSpec spec, StreamChannel channel, Runnable onEnd) {
    OutboundBuffer outbound =
        new OutboundBuffer(environment.blocks(), environment.limits().get().maxPending());
    return open(spec, channel, environment.connections().nextId(), outbound, onEnd);
  }

  private LinkSession open(
      LinkSpec spec, StreamChannel channel, long id, OutboundBuffer outbound, Runnable onEnd) {
    LinkSession link = new LinkSession(environment, this, spec, channel, id, outbound);
    open.put(link, onEnd);
    if (spec.role() == LinkRole.GATEWAY && !hasGateways.getAndSet(true)) {
      open.keySet().forEach(LinkSession::reviewAccounts);
    }
    if (isClosed) { // accepted or dialed just before the shutdown, which would wait for it
      channel.loop().execute(link::close);
    }
    return link;
  }

  public LeafPort openLeaf(LinkSpec spec, StreamChannel channel, Runnable onEnd) {
    Session session = Session.ofLeafNode(environment, channel);
    return new LeafSession(
        environment, ledger, session, open(spec, channel, session.id(), session.outbound(), onEnd));
  }

  /** Puts the rules of {@code verified_sender} into force, and tells the other servers. */
  public void verifySenders(SenderRules rules) {
    senders.apply(rules);
  }

  void introduced(LinkSession link) {
    senders.add(link);
  }

  LinkBudget budget() {
    return budget;
  }

  RelayedAccounts relayed() {
    return relayed;
  }

  /** False before the first gateway. Routes alone pass nothing on to each other. */
  boolean hasGateways() {
    return hasGateways.get();
  }

  /** Notes a route or a gateway whose server applies no read limits. */
  void lacksReadLimits(LinkSession link) {
    boolean first = withoutReadLimits.isEmpty();
    if (withoutReadLimits.add(link) && first) {
      open.keySet().forEach(LinkSession::reviewAccounts);
    }
  }

  /** Has a relayed account loaded, if its read limits matter here. */
  void lookUp(String account, PeerLookups.Need need) {
    if (!withoutReadLimits.isEmpty()
        && account.length() <= MAX_LOOKUP_NAME
        && lookups.tryAcquire(account, need)) {
      environment.accounts().wanted(account);
    }
  }

  LostInterest lostInterest() {
    return lostInterest;
  }

  GatewayReplies gatewayReplies() {
    return gatewayReplies;
  }

  PassingInterest timings() {
    return timings;
  }

  void ended(LinkSession link) {
    gatewayReplies.remove(link);
    withoutReadLimits.remove(link);
    senders.remove(link);
    Optional.ofNullable(open.remove(link)).ifPresent(Runnable::run);
  }

  /** Closes all links once what is pending was sent. */
  public void close() {
    isClosed = true;
    open.keySet().forEach(LinkSession::close);
  }

  public Registration observe(LinkRole to, Predicate<String> accounts, InterestListener listener) {
    return ledger.observe(new InterestFeed(to, accounts, listener));
  }

  public Registration advertise(Advertisement content) {
    return advertisements.add(content);
  }

  public Advertisement advertised() {
    return advertisements.current();
  }
}
