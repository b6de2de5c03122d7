package io.natrium.gateway.link;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.shared.link.Dialect;
import io.natrium.shared.link.LinkConnection;
import io.natrium.shared.link.ServerFields;
import io.natrium.shared.link.Verb;
import io.natrium.spi.Registration;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.transport.StreamChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What both ends of a gateway have in common. Owned by the loop of its channel; any thread may read
 * the facts.
 */
public abstract sealed class GatewayConnection extends LinkConnection
    permits InboundGateway, OutboundGateway {

  private static final Logger LOG = LoggerFactory.getLogger(GatewayConnection.class);

  static final String CONFLICT = "JetStream Conflict";

  /** Characters of account names that are remembered: those of 37,000 public keys. */
  private static final int MAX_NAMES_LENGTH = 2 << 20;

  final Supercluster supercluster;
  private final AtomicLong namesLength = new AtomicLong();
  private final Set<String> accounts = ConcurrentHashMap.newKeySet();

  /** Null until the other server has said who it is. */
  private volatile GatewayInfo peer;

  private volatile boolean appliesReadLimits;
  private Registration domainChanges = () -> {};
  private volatile boolean takesOrigins;

  GatewayConnection(Supercluster supercluster) {
    super("Gateway", supercluster.memory());
    this.supercluster = supercluster;
  }

  /** The name of the other cluster. */
  public String cluster() {
    return peer.cluster();
  }

  /** The id of the other server. */
  public String serverId() {
    return peer.serverId();
  }

  /** The accounts whose interest the connection has carried, sorted. */
  public List<String> accounts() {
    return accounts.stream().sorted().toList();
  }

  /** True if the account is new to the connection. */
  boolean addAccount(String account) {
    boolean isNew = accounts.add(account);
    if (isNew) {
      namesLength.addAndGet(account.length());
    }
    return isNew;
  }

  /** Peers choose the names. An account that is forgotten is only announced once more. */
  void boundAccounts() {
    if (namesLength.get() > MAX_NAMES_LENGTH) {
      accounts.clear();
      namesLength.set(0);
    }
  }

  boolean takesOrigins() {
    return takesOrigins;
  }

  /** The link within an account, for the leaf cluster of a frame; that is empty for none. */
  LinkAccount linked(String origin, String account) {
    LinkAccount linked = link().account(account);
    return origin.isEmpty() ? linked : linked.ofLeaves(origin);
  }

  boolean isEstablished() {
    return peer != null;
  }

  void attach(StreamChannel opened) {
    GatewayOptions options = supercluster.options();
    LinkSpec spec = new LinkSpec(LinkRole.GATEWAY, new Heads(), options.timing().writes());
    attach(opened, supercluster.links().open(spec, opened), options.access().timeout());
  }

  /** Ends the handshake; false if the connection is closed instead. */
  boolean establish(GatewayInfo told) {
    if (supercluster.own().hasServerNamed(told.serverName())) {
      LOG.error("{} - Remote server has a duplicate name: \"{}\"", label(), told.serverName());
      fail("Duplicate Server Name");
      return false;
    }
    supercluster.domains().announced(told.cluster(), told.domains());
    peer = told;
    domainChanges =
        supercluster.domains().onChange(() -> channel().loop().execute(this::domainsChanged));
    link().introduce(told.serverName(), told.traces());
    appliesReadLimits = ServerFields.appliesReadLimits(told.fields());
    takesOrigins = ServerFields.takesOrigins(told.fields());
    establish(Dialect.ALL_ACCOUNTS, supercluster.pings());
    return true;
  }

  /** The domains of some cluster have changed. The connection may be closed by now. */
  abstract void domainsChanged();

  /** See {@link LinkHeads#allows}. */
  boolean sends(byte[] buffer, int offset, int length) {
    return true;
  }

  /** Two meta groups would both answer requests, and both store messages. */
  void refuseForeignStreams() {
    refuse(
        "Natrium and nats-server cannot both have JetStream in one supercluster: switch it off on one side, or connect them as leaf nodes with different domains",
        CONFLICT);
  }

  /** Handles the operations that mean the same in both directions. */
  void keepAlive(Verb verb, byte[] buffer, int start, int end) {
    switch (verb) {
      case PING -> pinged();
      case PONG -> ponged();
      case ERROR -> refused(buffer, start, end);
      case OK -> noted(buffer, start, end);
      default -> require(false, verb);
    }
  }

  @Override
  protected void closed(String why) {
    domainChanges.close();
    LOG.info("{} - gid:{} - Gateway connection closed: {}", label(), id(), why);
  }

  private final class Heads implements LinkHeads {
    @Override
    public void announceSenders(boolean verified) {
      GatewayConnection.this.announceSenders(verified);
    }

    @Override
    public boolean verifiesSenders() {
      return GatewayConnection.this.verifiesSenders();
    }

    @Override
    public byte[] head(String account, boolean headers) {
      return Dialect.ALL_ACCOUNTS.head(account, headers);
    }

    @Override
    public boolean allows(byte[] buffer, int offset, int length) {
      return sends(buffer, offset, length);
    }

    @Override
    public boolean appliesReadLimits() {
      return appliesReadLimits;
    }

    @Override
    public boolean takesOrigins() {
      return takesOrigins;
    }
  }
}
