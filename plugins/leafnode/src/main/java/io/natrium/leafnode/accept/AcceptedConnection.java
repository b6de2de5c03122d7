package io.natrium.leafnode.accept;

import io.natrium.leafnode.config.LeafAccess;
import io.natrium.leafnode.config.ListenerOptions;
import io.natrium.leafnode.config.Version;
import io.natrium.leafnode.link.Border;
import io.natrium.leafnode.link.LeafConnection;
import io.natrium.leafnode.link.LeafPeer;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.shared.link.Verb;
import io.natrium.shared.link.config.CompressionMode;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handshake with a server that has connected. This side sends INFO. The other side may answer
 * with an INFO that begins the compression, and sends CONNECT. A last INFO tells it its account and
 * permissions. Owned by the loop of its channel.
 */
final class AcceptedConnection extends LeafConnection {

  private static final Logger LOG = LoggerFactory.getLogger(AcceptedConnection.class);

  private enum State {
    /** The other server may begin with TLS, or else waits for INFO. */
    UNDECIDED,
    GREETED,
    NEGOTIATED,
    CONNECTED
  }

  private final LeafListener listener;
  private final ListenerOptions options;
  private final String nonce;
  private State state = State.GREETED;
  private List<List<String>> identities = List.of();

  AcceptedConnection(LocalServer server, LeafListener listener, String nonce) {
    super(server);
    this.listener = listener;
    this.options = server.options().listener();
    this.nonce = nonce;
  }

  @Override
  protected boolean isSolicited() {
    return false;
  }

  @Override
  public boolean isWebsocket() {
    return channel().peer().scheme().startsWith("ws");
  }

  /** WebSocket has the TLS of its own listener. */
  private Optional<TlsOptions> tls() {
    return isWebsocket() ? Optional.empty() : options.tls();
  }

  @Override
  public void onOpen(StreamChannel channel) {
    open(
        channel,
        options
            .access()
            .timeout()
            .plus(options.tls().map(TlsOptions::timeout).orElse(Duration.ZERO)));
    LOG.info("{} - lid:{} - Leafnode connection created", label(), id());
    TlsOptions first = tls().filter(TlsOptions::handshakeFirst).orElse(null);
    if (first == null) {
      greetInClear();
    } else if (first.handshakeFirstFallback().isZero()) {
      secure(tls(), false, this::greet);
    } else {
      state = State.UNDECIDED;
      expireAfter(first.handshakeFirstFallback(), this::greetInClear);
    }
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    if (state == State.UNDECIDED) {
      awaitConnect();
      secure(tls(), false, Arrays.copyOfRange(buffer, offset, offset + length), this::greet);
    } else {
      super.onBytes(buffer, offset, length);
    }
  }

  private void greetInClear() {
    greet();
    secure(tls(), false, this::awaitConnect);
  }

  private void greet() {
    awaitConnect();
    CompressionMode mode = offered(options.compression()).mode();
    sendChallenge(mode == CompressionMode.NOT_SUPPORTED ? "" : mode.text());
  }

  private void awaitConnect() {
    state = State.GREETED;
    expireAfter(
        options.access().timeout(),
        () -> refuse("Authentication Timeout", CloseReason.AUTHENTICATION_TIMEOUT.text()));
  }

  private void sendChallenge(String compression) {
    send(
        Verb.INFO,
        listener
            .info()
            .optional("client_id", id())
            .optional("nonce", nonce)
            .optional("compression", compression));
  }

  @Override
  public void line(Verb verb, byte[] buffer, int start, int end) {
    if (isEstablished() || verb == Verb.INFO || verb == Verb.CONNECT) {
      super.line(verb, buffer, start, end);
    } else {
      refuse("Authorization Violation", CloseReason.AUTHENTICATION_VIOLATION.text());
    }
  }

  /** A leaf node with a listener of its own sends news of its cluster, which mean nothing here. */
  @Override
  protected void info(JsonObject info) {
    require(state != State.NEGOTIATED, Verb.INFO);
    if (state == State.GREETED) {
      state = State.NEGOTIATED;
      if (agree(offered(options.compression()), info.text("compression"))) {
        compressForStranger();
        sendChallenge(agreedMode());
      }
    }
  }

  @Override
  protected void connect(JsonObject connect) {
    require(state != State.CONNECTED, Verb.CONNECT);
    state = State.CONNECTED;
    if (!connect.text("lang").isEmpty()) {
      refuse("attempted to connect to leaf node port", CloseReason.WRONG_PORT.text());
    } else if (!connect.text("gateway").isEmpty()) {
      refuse(
          "Rejecting connection from gateway "
              + Quoted.of(connect.text("gateway"))
              + " on the leafnode port",
          CloseReason.WRONG_GATEWAY.text());
    } else if (acceptsCluster(connect.text("cluster"))) {
      authenticate(connect);
    }
  }

  private void authenticate(JsonObject connect) {
    Credentials shown =
        new Credentials(
            connect.text("user"),
            connect.text("pass"),
            connect.text("auth_token"),
            connect.text("jwt"),
            connect.text("nkey"),
            connect.text("sig"),
            connect.text("proxy_sig"));
    ClientDescription who =
        new ClientDescription(
            id(), connect.text("name"), "", connect.text("version"), connect.number("protocol"));
    boolean byCertificate = options.tls().filter(TlsOptions::verifyAndMap).isPresent();
    LeafAccess access = options.access();
    AuthRequest request =
        new AuthRequest(
            LeafPort.PROTOCOL,
            origin(),
            channel().tls(),
            shown,
            nonce,
            byCertificate,
            who,
            access.timeout());
    hold();
    if (access.users().isEmpty()) {
      port()
          .authenticate(request, access.account())
          .thenAccept(grant -> resume(() -> judged(connect, grant)));
    } else {
      listener
          .decide(request, channel().loop())
          .thenAccept(decision -> resume(() -> judged(connect, port().admit(decision, who))));
    }
  }

  /** Of the rules of a WebSocket listener, only its default user counts for leaf nodes. */
  private PeerInfo origin() {
    PeerInfo peer = channel().peer();
    Optional<Endpoint> endpoint =
        peer.endpoint()
            .filter(
                one ->
                    options.access().users().isEmpty()
                        && one.access()
                            .filter(access -> !access.noAuthUser().isEmpty())
                            .isPresent());
    return new PeerInfo(peer.scheme(), peer.host(), peer.port(), peer.attributes(), endpoint);
  }

  private void judged(JsonObject connect, Optional<Grant> grant) {
    String cluster = connect.text("cluster");
    Optional<Version> missed =
        options
            .minVersion()
            .filter(
                least ->
                    Version.parse(connect.text("version"))
                        .map(own -> own.isBefore(least))
                        .orElse(true));
    if (grant.isEmpty()) {
      fail(CloseReason.AUTHENTICATION_VIOLATION.text());
    } else if (!cluster.isEmpty() && cluster.equals(server().cluster())) {
      refuse(SAME_CLUSTER, CloseReason.CLUSTER_NAMES_IDENTICAL.text());
    } else if (missed.isPresent()) {
      refuse(TOO_OLD + " \"" + missed.get() + '"', CloseReason.MINIMUM_VERSION_REQUIRED.text());
    } else {
      admit(connect, grant.get());
    }
  }

  private void admit(JsonObject connect, Grant grant) {
    LeafPeer peer =
        new LeafPeer(
            connect.text("name"),
            connect.text("cluster"),
            connect.text("remote_account"),
            connect.flag("is_hub") ? LinkRole.HUB : LinkRole.LEAF,
            connect.flag("isolate") || server().options().isolates(),
            LeafPeer.Abilities.read(connect));
    Optional<SubjectRules> subscribe = grant.permissions().flatMap(Permissions::subscribe);
    Optional<SubjectRules> publish = grant.permissions().flatMap(Permissions::publish);
    identities = identities(peer, grant, connect.text("server_id"));
    listener.enter(identities, this);
    JsonOut info = listener.info().optional("client_id", id()).optional("connect_info", true);
    info.name("remote_account").value(grant.account());
    info.optional("acc_is_sys", grant.account().equals(server().context().accounts().system()));
    subscribe.ifPresent(rules -> write(info.name("import"), rules));
    publish.ifPresent(rules -> write(info.name("export"), rules));
    send(Verb.INFO, info);
    Border exports =
        subscribe
            .map(Border::of)
            .orElse(Border.OPEN)
            .denying(connect.texts("deny_pub"), peer.account(), grant.account());
    establish(grant, peer, exports, publish.map(Border::of).orElse(Border.OPEN));
  }

  /**
   * What makes a later connection one of the same server. Each leaf node can claim any name, so the
   * user has to be the same too, or the server ID together with the address.
   */
  private List<List<String>> identities(LeafPeer peer, Grant grant, String serverId) {
    if (peer.name().isEmpty() || peer.account().isEmpty()) {
      return List.of();
    }
    List<String> byUser =
        List.of(peer.name(), peer.cluster(), peer.account(), grant.account(), grant.user());
    List<String> byAddress =
        List.of(serverId, channel().peer().host(), peer.account(), grant.account());
    return serverId.isEmpty() ? List.of(byUser) : List.of(byUser, byAddress);
  }

  private static void write(JsonOut out, SubjectRules rules) {
    out.beginObject()
        .optional("allow", rules.allow().orElse(List.of()))
        .optional("deny", rules.deny())
        .endObject();
  }

  /** Tells the addresses of the cluster. Thread: any. */
  void sendNews() {
    channel().loop().execute(() -> send(Verb.INFO, listener.info()));
  }

  /** The same server has connected again. Thread: any. */
  void replaced() {
    String why = CloseReason.DUPLICATE_LEAF_NODE.text();
    channel().loop().execute(() -> refuse(why, why));
  }

  /**
   * Closes the connection if a reload has changed the compression or unpinned its key. Thread: any.
   */
  void review() {
    ListenerOptions now = server().options().listener();
    if (!isWebsocket()) {
      requirePinned(now.tls());
    }
    if (!offered(now.compression()).equals(offered(options.compression()))) {
      close(CloseReason.CLIENT_CLOSED.text());
    }
  }

  @Override
  protected void ended(Duration wait) {
    listener.leave(identities, this);
  }
}
