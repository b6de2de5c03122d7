package io.natrium.gateway.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.gateway.domain.InboundRules;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.ProtocolException;
import io.natrium.shared.link.Verb;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.StreamChannel;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that a server of another cluster has opened. It brings messages, and takes the
 * interest of this cluster. Owned by the loop of its channel.
 */
final class InboundGateway extends GatewayConnection {

  private static final Logger LOG = LoggerFactory.getLogger(InboundGateway.class);

  /** The cluster that has signed in, null before. */
  private String admitted;

  private GatewayInfo greeting;
  private Registration interest = () -> {};

  /** Null before the handshake has ended, and once the connection is closed. */
  private InboundRules rules;

  InboundGateway(Supercluster supercluster) {
    super(supercluster);
  }

  @Override
  public void onOpen(StreamChannel opened) {
    attach(opened);
    secure(
        supercluster.options().tls(),
        false,
        () -> {
          hold();
          supercluster.whenReady(() -> resume(this::greet));
        });
  }

  private void greet() {
    describe(supercluster.own().info());
  }

  /** Sends what this server says of itself, unless the other server knows that. Thread: any. */
  synchronized void describe(GatewayInfo own) {
    if (greeting == null || !own.fields().members().equals(greeting.fields().members())) {
      greeting = own;
      send(own.frame());
    }
  }

  @Override
  public void line(Verb verb, byte[] buffer, int start, int end) {
    require((verb == Verb.CONNECT) == (admitted == null), verb);
    switch (verb) {
      case CONNECT -> connect(JsonObject.read(new String(buffer, start, end - start, UTF_8)));
      case INFO -> info(GatewayInfo.read(buffer, start, end));
      default -> keepAlive(verb, buffer, start, end);
    }
  }

  private void connect(JsonObject shown) {
    String cluster = shown.text("gateway");
    hold();
    supercluster
        .login()
        .judgeInTurn(
            supercluster.options().terms(),
            shown.text("user"),
            shown.text("pass"),
            channel(),
            login -> resume(() -> judged(cluster, login)));
  }

  private void judged(String cluster, Result login) {
    GatewayOptions options = supercluster.options();
    if (login != Result.RIGHT) {
      refuseLogin(login);
    } else if (cluster.isEmpty()) {
      refuse("attempted to connect to gateway port", "Incorrect Port");
    } else if (!options.admits(cluster)) {
      LOG.error("{} - Rejecting connection from gateway \"{}\"", label(), cluster);
      refuse("Connection to gateway \"" + options.name() + "\" rejected", "Wrong Gateway");
    } else if (supercluster.isInConflictWith(cluster)) {
      refuseForeignStreams();
    } else {
      admitted = cluster;
      bePatient(supercluster.pings());
    }
  }

  private void info(GatewayInfo told) {
    if (!told.cluster().equals(admitted)) {
      throw new ProtocolException("CONNECT and INFO name different clusters");
    }
    if (isEstablished() || !establish(told)) {
      return;
    }
    LOG.info(
        "{} - gid:{} - Inbound gateway connection from \"{}\" ({}) registered",
        label(),
        id(),
        admitted,
        told.serverId());
    GatewayInterest listener =
        new GatewayInterest(this, supercluster.options().name(), link().wire());
    interest = supercluster.links().observe(LinkRole.GATEWAY, account -> true, listener);
    rules =
        new InboundRules(
            supercluster.domains(), supercluster.links(), admitted, told.namesDomains(), listener);
    rules.review();
    listener.endSnapshot();
    supercluster.entered(this, told.urls());
  }

  @Override
  public void interest(InterestLine told) {
    throw new ProtocolException("interest came on an inbound connection");
  }

  @Override
  public void message(String origin, String account, Message message, List<byte[]> queues) {
    if (rules == null || !rules.admit(message)) {
      return;
    }
    linked(origin, account).publish(message, queues);
  }

  @Override
  public LinkAccount rowsOf(String account, Message first) {
    return rules == null || rules.concerns(first) ? null : link().account(account);
  }

  @Override
  void domainsChanged() {
    if (rules != null) {
      rules.review();
    }
  }

  @Override
  protected void closed(String why) {
    super.closed(why);
    interest.close();
    if (rules != null) {
      rules.close();
      rules = null;
    }
    supercluster.left(this);
  }
}
