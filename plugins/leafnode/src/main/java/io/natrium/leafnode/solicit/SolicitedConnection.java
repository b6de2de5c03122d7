package io.natrium.leafnode.solicit;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.leafnode.config.RemoteUrl;
import io.natrium.leafnode.link.Border;
import io.natrium.leafnode.link.LeafConnection;
import io.natrium.leafnode.link.LeafPeer;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.shared.link.Verb;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.StreamChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handshake with the server of a remote: its INFO, TLS, an INFO each way if both compress,
 * CONNECT, and its INFO with the account and the permissions. Owned by the loop of its channel.
 */
final class SolicitedConnection extends LeafConnection {

  private static final Logger LOG = LoggerFactory.getLogger(SolicitedConnection.class);

  /** Longer than the 2 s of nats-server: a hub may ask a callout, and has its own limit. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private enum State {
    AWAITS_INFO,
    SECURING,
    AWAITS_COMPRESSED_INFO,
    AWAITS_ADMISSION,
    ESTABLISHED
  }

  private final Remote remote;
  private final RemoteOptions options;
  private final RemoteUrl url;
  private final Optional<UserKey> key;
  private State state = State.AWAITS_INFO;

  SolicitedConnection(LocalServer server, Remote remote, RemoteUrl url, Optional<UserKey> key) {
    super(server);
    this.remote = remote;
    this.options = remote.options();
    this.url = url;
    this.key = key;
  }

  @Override
  protected boolean isSolicited() {
    return true;
  }

  @Override
  public boolean isWebsocket() {
    return url.isWebsocket();
  }

  @Override
  public void onOpen(StreamChannel channel) {
    open(
        channel,
        HANDSHAKE_TIMEOUT.plus(options.tls().map(TlsOptions::timeout).orElse(Duration.ZERO)));
    LOG.info(
        "{} - lid:{} - Leafnode connection created for account: {} ({})",
        label(),
        id(),
        options.name().account(),
        url.address());
    if (remote.opened(this)) {
      secure(
          options.tls().filter(tls -> tls.handshakeFirst() && !isWebsocket()),
          true,
          this::awaitInfo);
    } else {
      fail(CloseReason.CLIENT_CLOSED.text());
    }
  }

  private void awaitInfo() {
    expireAfter(
        options.dialing().firstInfoTimeout(),
        () -> {
          LOG.error(
              "{} - No INFO within first_info_timeout: raise it, or set handshake_first if the hub has it",
              label());
          fail(CloseReason.READ_ERROR.text());
        });
  }

  @Override
  protected void connect(JsonObject connect) {
    require(false, Verb.CONNECT);
  }

  @Override
  protected void info(JsonObject info) {
    require(state != State.SECURING, Verb.INFO);
    if (state == State.AWAITS_INFO) {
      greeted(info);
    } else if (state == State.AWAITS_COMPRESSED_INFO) {
      login(info);
    } else {
      remote.discovered(info.texts(isWebsocket() ? "ws_connect_urls" : "leafnode_urls"));
      if (state == State.AWAITS_ADMISSION
          && info.flag("connect_info")
          && acceptsCluster(info.text("cluster"))) {
        admitted(info);
      }
    }
  }

  private void greeted(JsonObject info) {
    if (info.number("client_id") == 0 || !info.flag("info_on_connect")) {
      LOG.error(
          "{} - attempted to connect to wrong port: a remote needs the port of leafnodes", label());
      fail(CloseReason.WRONG_PORT.text());
      return;
    }
    state = State.SECURING;
    Optional<TlsOptions> tls =
        isWebsocket() || channel().tls().isPresent()
            ? Optional.empty()
            : remote.tls(info.flag("tls_required"));
    expireAfter(
        HANDSHAKE_TIMEOUT.plus(tls.map(TlsOptions::timeout).orElse(Duration.ZERO)),
        () -> refuse("Stale Leaf Node Connection - Closing", CloseReason.STALE_CONNECTION.text()));
    secure(tls, true, () -> negotiate(info));
  }

  private void negotiate(JsonObject info) {
    if (agree(offered(options.compression()), info.text("compression"))) {
      state = State.AWAITS_COMPRESSED_INFO;
      send(
          Verb.INFO,
          server().info().optional("client_id", id()).optional("compression", agreedMode()));
      compress();
    } else {
      login(info);
    }
  }

  private void login(JsonObject info) {
    state = State.AWAITS_ADMISSION;
    JsonOut connect = describe(info.flag("headers"));
    String nonce = info.text("nonce");
    if (key.isEmpty()) {
      send(Verb.CONNECT, connect);
    } else {
      server().executor().execute(() -> sign(nonce, connect));
    }
  }

  /** Thread: the executor of the plugin. */
  private void sign(String nonce, JsonOut connect) {
    try {
      key.orElseThrow().prove(nonce, connect);
      send(Verb.CONNECT, connect);
    } catch (GeneralSecurityException failure) {
      LOG.error("{} - Error signing the nonce", label(), failure);
      close(CloseReason.AUTHENTICATION_VIOLATION.text());
    }
  }

  private JsonOut describe(boolean headers) {
    ServerIdentity own = server().context().server();
    LinkUrl login = url.address();
    RemoteOptions.Traffic traffic = options.traffic();
    JsonOut out = new JsonOut().beginObject().name("version").value(own.version());
    out.optional("user", login.user()).optional("pass", login.password());
    out.optional("auth_token", login.password().isEmpty() ? login.user() : "");
    out.name("server_id").value(own.id()).optional("domain", server().place().domain());
    out.name("name").value(own.name()).optional("is_hub", traffic.hub());
    out.optional("cluster", server().cluster()).optional("headers", headers);
    out.optional("jetstream", server().place().jetStream());
    out.optional("deny_pub", traffic.denyImports())
        .optional("isolate", traffic.requestsIsolation());
    out.name("compress_mode").value(compression().text());
    out.name("remote_account").value(options.name().account());
    return out.name("protocol").value(LocalServer.TRACING);
  }

  private void admitted(JsonObject info) {
    state = State.ESTABLISHED;
    RemoteOptions.Traffic traffic = options.traffic();
    String account = options.name().account();
    LeafPeer peer =
        new LeafPeer(
            info.text("server_name", info.text("server_id")),
            info.text("cluster"),
            info.text("remote_account"),
            traffic.hub() ? LinkRole.LEAF : LinkRole.HUB,
            traffic.isolates() || server().options().isolates(),
            LeafPeer.Abilities.read(info));
    Border exports =
        border(info.object("export")).denying(traffic.denyExports(), account, peer.account());
    Border imports =
        border(info.object("import")).denying(traffic.denyImports(), account, peer.account());
    ClientDescription who =
        new ClientDescription(id(), peer.name(), "", info.text("version"), info.number("proto"));
    port()
        .admit(new AuthDecision.Admit(new Grant(account, "")), who)
        .ifPresentOrElse(
            grant -> establish(grant, peer, exports, imports),
            () -> fail(CloseReason.MISSING_ACCOUNT.text()));
  }

  private static Border border(JsonObject rules) {
    return Border.of(
        new SubjectRules(
            rules.has("allow") ? Optional.of(rules.texts("allow")) : Optional.empty(),
            rules.texts("deny")));
  }

  @Override
  protected void ended(Duration wait) {
    remote.ended(this, wait);
  }
}
