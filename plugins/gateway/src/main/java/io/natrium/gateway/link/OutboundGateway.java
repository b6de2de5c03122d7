package io.natrium.gateway.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.gateway.domain.OutboundRules;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.ProtocolException;
import io.natrium.shared.link.Verb;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.StreamChannel;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection that this server opens to another cluster. It takes messages there, and brings the
 * interest of that cluster. Owned by the loop of its channel.
 */
final class OutboundGateway extends GatewayConnection {

  private static final Logger LOG = LoggerFactory.getLogger(OutboundGateway.class);

  /** A nats-server with JetStream subscribes to this. Its INFO does not tell a gateway. */
  private static final byte[] FOREIGN_META_GROUP = "$NRG.AE._meta_".getBytes(UTF_8);

  private final RemoteCluster remote;
  private final LinkUrl url;
  private final OutboundRules rules;
  private int rank;

  OutboundGateway(Supercluster supercluster, RemoteCluster remote, LinkUrl url) {
    super(supercluster);
    this.remote = remote;
    this.url = url;
    this.rules = new OutboundRules(supercluster.domains(), remote.name(), this::domainsChanged);
  }

  @Override
  public void onOpen(StreamChannel opened) {
    attach(opened);
    secure(
        supercluster.options().tlsTo(remote.name()),
        true,
        () -> requirePinned(supercluster.options().tls()));
  }

  @Override
  public void line(Verb verb, byte[] buffer, int start, int end) {
    switch (verb) {
      case INFO -> {
        GatewayInfo told = GatewayInfo.read(buffer, start, end);
        if (isEstablished()) {
          heard(told);
        } else {
          greeted(told);
        }
      }
      case PONG -> {
        if (ponged()) {
          LOG.info(
              "{} - gid:{} - Outbound gateway connection to \"{}\" ({}) registered",
              label(),
              id(),
              cluster(),
              serverId());
          supercluster.thread().run(() -> remote.connected(this));
        }
        supercluster.rankByRoundTrip();
      }
      // The single subjects say all there is to know of an account.
      case A_PLUS, A_MINUS -> require(isEstablished(), verb);
      default -> keepAlive(verb, buffer, start, end);
    }
  }

  private void greeted(GatewayInfo told) {
    String own = supercluster.options().name();
    if (told.cluster().isEmpty()) {
      refuse(
          "Attempt to connect to gateway \"" + remote.name() + "\" using wrong port",
          "Incorrect Port");
    } else if (!told.cluster().equals(remote.name())) {
      refuse(
          "Connection from \"%s\" rejected, wanted to connect to \"%s\", this is \"%s\""
              .formatted(own, remote.name(), told.cluster()),
          "Wrong Gateway");
    } else if (!told.isInterestOnly()) {
      refuse("Gateway \"" + own + "\" needs nats-server 2.9 or newer", "Minimum Version Required");
    } else {
      send(connect(own));
      send(supercluster.own().info().frame());
      if (establish(told)) {
        link().leadsTo(remote.name(), account -> true);
        heard(told);
      }
    }
  }

  private byte[] connect(String own) {
    JsonOut out = new JsonOut().beginObject();
    out.name("echo").value(false).name("verbose").value(false).name("pedantic").value(false);
    out.optional("user", url.user()).optional("pass", url.password());
    out.name("tls_required").value(channel().tls().isPresent());
    out.name("name").value(supercluster.serverId()).name("gateway").value(own);
    return ("CONNECT " + out.endObject().text() + "\r\n").getBytes(UTF_8);
  }

  private void heard(GatewayInfo told) {
    List<LinkUrl> urls = told.urls();
    switch (told.command()) {
      case 0 -> supercluster.thread().run(() -> remote.describedAs(urls));
      case GatewayInfo.GOSSIP -> supercluster.heardOf(told.cluster(), urls);
      case GatewayInfo.INTEREST_BEGINS, GatewayInfo.INTEREST_COMPLETE -> {
        boundAccounts();
        addAccount(told.account());
      }
      default ->
          LOG.warn("Received unknown command {} from gateway \"{}\"", told.command(), cluster());
    }
  }

  @Override
  public void interest(InterestLine told) {
    if (Arrays.equals(told.subject(), FOREIGN_META_GROUP)
        && supercluster.hasMetaGroupIn(told.account())) {
      supercluster.conflictsWith(remote);
      refuseForeignStreams();
      return;
    }
    rules.interest(told.account(), told.subject(), told.weight());
    linked(told.origin(), told.account()).interest(told.subject(), told.queue(), told.weight());
  }

  @Override
  public void message(String origin, String account, Message message, List<byte[]> queues) {
    throw new ProtocolException("a message came on an outbound connection");
  }

  @Override
  boolean sends(byte[] buffer, int offset, int length) {
    return rules.allows(buffer, offset, length);
  }

  @Override
  void domainsChanged() {
    link().rank(rank); // drops the cached matches
  }

  /** Says how many other clusters are nearer. Thread: any. */
  void rank(int nearer) {
    channel()
        .loop()
        .execute(
            () -> {
              if (rank != nearer) {
                rank = nearer;
                link().rank(nearer);
              }
            });
  }

  @Override
  protected void closed(String why) {
    super.closed(why);
    supercluster.thread().run(() -> remote.closed(this, why));
  }
}
