package io.natrium.kernel.link;

import io.natrium.kernel.outbound.OutboundBuffer;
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
import io.natrium.spi.transport.StreamChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Opens links to other servers. Thread: any but where the contract names the loop. */
public final class ServerLinks implements Links {

  private final SessionEnvironment environment;
  private final InterestLedger ledger = new InterestLedger();
  private final LostInterest lostInterest;
  private final GatewayReplies gatewayReplies;
  private final PassingInterest timings;
  private final Advertisements advertisements;
  private final Set<LinkSession> open = ConcurrentHashMap.newKeySet();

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
    this.gatewayReplies =
        new GatewayReplies(
            () -> ReplyPrefix.of(advertisements.current().cluster(), serverId.get()), background);
    this.timings = new PassingInterest(background, ResponderTiming.NANOS);
    this.environment = environment;
    this.advertisements = advertisements;
    this.lostInterest = new LostInterest(background);
    environment.accounts().observe(ledger);
    environment.accounts().observe(account -> open.forEach(link -> link.added(account.name())));
  }

  @Override
  public LinkPort open(LinkSpec spec, StreamChannel channel) {
    OutboundBuffer outbound =
        new OutboundBuffer(environment.blocks(), environment.limits().get().maxPending());
    return open(spec, channel, environment.connections().nextId(), outbound);
  }

  private LinkSession open(LinkSpec spec, StreamChannel channel, long id, OutboundBuffer outbound) {
    LinkSession link = new LinkSession(environment, this, spec, channel, id, outbound);
    open.add(link);
    return link;
  }

  @Override
  public LeafPort openLeaf(LinkSpec spec, StreamChannel channel) {
    Session session = Session.ofLeafNode(environment, channel);
    return new LeafSession(
        environment, ledger, session, open(spec, channel, session.id(), session.outbound()));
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
    open.remove(link);
    gatewayReplies.remove(link);
  }

  /** Closes all links once what is pending was sent. */
  public void close() {
    open.forEach(LinkSession::close);
  }

  @Override
  public Registration observe(LinkRole to, Predicate<String> accounts, InterestListener listener) {
    return ledger.observe(new InterestFeed(to, accounts, listener));
  }

  @Override
  public Registration advertise(Advertisement content) {
    return advertisements.add(content);
  }

  @Override
  public Advertisement advertised() {
    return advertisements.current();
  }
}
