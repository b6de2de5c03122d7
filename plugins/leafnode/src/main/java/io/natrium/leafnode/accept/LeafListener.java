package io.natrium.leafnode.accept;

import io.natrium.leafnode.config.ListenerOptions;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.spi.Registration;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.LoginThrottle;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts leaf nodes on their own port and over WebSocket, and tells them of the cluster. Thread:
 * any.
 */
public final class LeafListener implements ProtocolProvider, ClusterGossip.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(LeafListener.class);

  private static final int LONGEST_HANDSHAKE = 1 << 16;

  /** A nats-server compresses all that is pending as one WebSocket message. */
  private static final int MOST_PENDING = 65 << 20;

  private final LocalServer server;
  private final LoginThrottle throttle;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, List<String>> urlsByServer = new ConcurrentHashMap<>();

  private final Set<AcceptedConnection> accepted = ConcurrentHashMap.newKeySet();

  /** The established connections, by what makes two of them the same. */
  private final Map<List<String>, AcceptedConnection> byIdentity = new ConcurrentHashMap<>();

  private final List<Registration> gossip = new ArrayList<>(); // control thread
  private volatile Optional<Authenticator> users = Optional.empty();
  private volatile Listener listener;
  private volatile HostPort address;
  private volatile boolean accepting;

  public LeafListener(LocalServer server) {
    this.server = server;
    throttle = new LoginThrottle(server.context().auth()::failedLoginRateLimit, System::nanoTime);
  }

  private ListenerOptions options() {
    return server.options().listener();
  }

  /** Binds the port. Leaf nodes wait there until {@link #begin}. */
  public void listen(TransportProvider tcp) throws IOException {
    HostPort wanted = options().listen();
    listener =
        tcp.listen(
            new ListenSpec(wanted.host(), Math.max(0, wanted.port()), options().tls()),
            this::accept);
    listener.pauseAccepting();
    HostPort bound = new HostPort(wanted.host(), port());
    address =
        options()
            .advertise()
            .map(told -> new HostPort(told.host(), told.port() > 0 ? told.port() : port()))
            .orElseGet(() -> HostPort.parse(bound.reachable().get(0)));
    if (!options().noAdvertise()) {
      urlsByServer.put(server.context().server().id(), List.of(address.toString()));
    }
    server.context().protocols().register(this);
    server
        .context()
        .transports()
        .announce("leafnodes", (options().tls().isPresent() ? "tls://" : "nats://") + bound);
    LOG.info("Listening for leafnode connections on {}", bound);
  }

  /** The server is ready, so INFO can tell its JetStream domain and its cluster. */
  public void begin() {
    accepting = true;
    listener.resumeAccepting();
  }

  /** The port that is really bound. */
  public int port() {
    return ((InetSocketAddress) listener.boundAddress()).getPort();
  }

  @Override
  public String name() {
    return LeafPort.PROTOCOL;
  }

  @Override
  public Optional<String> websocketPath() {
    return Optional.of("/leafnode");
  }

  @Override
  public int maxMessage(StreamHandler peer) {
    return peer instanceof AcceptedConnection leaf && leaf.isEstablished()
        ? MOST_PENDING
        : LONGEST_HANDSHAKE;
  }

  @Override
  public StreamHandler accept(PeerInfo peer) {
    byte[] nonce = new byte[11];
    random.nextBytes(nonce);
    return accepting
        ? new AcceptedConnection(
            server, this, Base64.getUrlEncoder().withoutPadding().encodeToString(nonce))
        : null;
  }

  /** Sets who checks the users of the block {@code authorization}; empty while nobody can. */
  public void checkUsersWith(Optional<UserCheck> check) {
    users = check.map(found -> found.of(options().access().users()));
  }

  /** Decides by the users of the block {@code authorization}. The stage never fails. */
  CompletionStage<AuthDecision> decide(AuthRequest request, IoLoop loop) {
    return throttle.decide(request, loop, this::check);
  }

  private CompletionStage<AuthDecision> check(AuthRequest request) {
    return users
        .map(own -> own.decide(request))
        .orElseGet(
            () ->
                CompletableFuture.completedStage(
                    new AuthDecision.Deny(
                        "the users of leafnodes need the plugin auth-basic", Refusal.UNAVAILABLE)))
        .exceptionally(failure -> new AuthDecision.Deny(failure.toString(), Refusal.UNAVAILABLE));
  }

  /** Begins an INFO of the listener. */
  JsonOut info() {
    Optional<TlsOptions> tls = options().tls();
    JsonOut info = server.info();
    info.name("host").value(address.host()).name("port").value(address.port());
    info.name("auth_required").value(true).optional("tls_required", tls.isPresent());
    info.optional("tls_verify", tls.filter(TlsOptions::verify).isPresent());
    info.name("ip").value(address.toString()).name("info_on_connect").value(true);
    info.optional("ws_connect_urls", server.place().websocketUrls());
    Set<String> urls = new LinkedHashSet<>();
    urlsByServer.values().forEach(urls::addAll);
    // Leaf nodes before 2.15 tell this port from the client port by the field, even if it is empty.
    return info.name("leafnode_urls").values(urls);
  }

  /** A server that connects again replaces its former connection, which may be dead (LEAF-05). */
  void enter(List<List<String>> identities, AcceptedConnection connection) {
    accepted.add(connection);
    for (List<String> identity : identities) {
      AcceptedConnection former = byIdentity.put(identity, connection);
      if (former != null && accepted.remove(former)) {
        former.replaced();
      }
    }
  }

  void leave(List<List<String>> identities, AcceptedConnection connection) {
    accepted.remove(connection);
    identities.forEach(identity -> byIdentity.remove(identity, connection));
  }

  /**
   * Exchanges addresses with the cluster (LEAF-18); empty ends that. Thread: the control thread.
   */
  public void gossipWith(Optional<ClusterGossip> cluster) {
    gossip.forEach(Registration::close);
    gossip.clear();
    if (cluster.isPresent() && !options().noAdvertise()) {
      gossip.add(cluster.get().say("leafnode_urls", List.of(address.toString())));
      gossip.add(cluster.get().listen(this));
    }
  }

  @Override
  public void joined(String serverId, JsonObject info) {
    List<String> urls = info.texts("leafnode_urls");
    if (!urls.isEmpty() && !urls.equals(urlsByServer.put(serverId, urls))) {
      accepted.forEach(AcceptedConnection::sendNews);
    }
  }

  @Override
  public void left(String serverId) {
    // A server that stops loses all its routes, and its leaf nodes need the addresses then.
    if (accepting && urlsByServer.remove(serverId) != null) {
      accepted.forEach(AcceptedConnection::sendNews);
    }
  }

  /** Reads the certificates of a reload. Blocks on files. */
  public void prepare(ListenerOptions next) throws IOException {
    if (next.tls().isPresent()) {
      listener.prepare(next.tls().get());
    }
  }

  /** Closes the connections that do not fit the options of a reload. */
  public void review() {
    accepted.forEach(AcceptedConnection::review);
  }

  /** Takes no more leaf nodes, and leaves the connected ones alone. */
  public CompletionStage<Void> stopAccepting() {
    accepting = false;
    return listener == null ? CompletableFuture.completedStage(null) : listener.stopAccepting();
  }
}
