package io.natrium.cluster.route;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.route.Mesh.Admission.Admitted;
import io.natrium.cluster.route.Mesh.Admission.Refused;
import io.natrium.shared.link.Dialect;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.InterestWriter;
import io.natrium.shared.link.LinkConnection;
import io.natrium.shared.link.ServerFields;
import io.natrium.shared.link.SubjectFilter;
import io.natrium.shared.link.Verb;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.StreamChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another server of the cluster. Both sides say who they are first, then tell
 * what their clients are interested in, and send messages to where there is interest. What comes
 * out of order closes the connection. Owned by the loop of its channel.
 */
public final class RouteConnection extends LinkConnection implements LinkHeads {

  private static final Logger LOG = LoggerFactory.getLogger(RouteConnection.class);

  /** How long a peer that sends no CONNECT, such as a client at the wrong port, waits for INFO. */
  private static final long INFO_DELAY_MILLIS = 250;

  private enum State {
    /** The other server has to show credentials if it has connected, or else its INFO. */
    GREETING,
    /** It has shown credentials and has to say who it is. */
    IDENTIFYING,
    ESTABLISHED,
    ENDED
  }

  private final Mesh mesh;
  private final RouteTarget target;
  private boolean negotiated;
  private Registration interest = () -> {};
  private Registration infoTimer = () -> {};

  /**
   * What the first INFO of an accepted connection is made of, null unless that is yet to be sent.
   */
  private ClusterOptions unsentInfo;

  private RouteInfo ownInfoAtGreeting;
  private State state = State.GREETING;
  private SubjectFilter accepted;
  private volatile String account = "";
  private volatile Predicate<String> carried = name -> false;
  private volatile RouteInfo info;
  private volatile boolean appliesReadLimits;
  private volatile boolean knowsUnnamedOrigin;

  /**
   * Makes the handler of a connection.
   *
   * @param target where it leads, null if the other server has opened it
   */
  public RouteConnection(Mesh mesh, RouteTarget target) {
    super("Route", mesh.memory());
    this.mesh = mesh;
    this.target = target;
  }

  // ---- facts, any thread

  /** Where the connection leads if this server has opened it. */
  public Optional<RouteTarget> target() {
    return Optional.ofNullable(target);
  }

  /** What the other server has said of itself, null before it did. */
  public RouteInfo info() {
    return info;
  }

  /** The account that the connection is for, empty for one of the pool. */
  public String account() {
    return account;
  }

  /** True if this server tells the interest of an account over the connection. */
  public boolean carries(String name) {
    return carried.test(name);
  }

  /** Sends an INFO from the loop, so that it cannot get ahead of the handshake. */
  public void tell(byte[] frame) {
    channel().loop().execute(() -> send(frame));
  }

  /** Tells all interest again: the other server may now export what it has ignored so far. */
  public void repeatInterest() {
    channel()
        .loop()
        .execute(
            () -> {
              if (state == State.ESTABLISHED) {
                tellInterest();
              }
            });
  }

  @Override
  public byte[] head(String name, boolean headers) {
    return dialect().head(name, headers);
  }

  @Override
  public boolean appliesReadLimits() {
    return appliesReadLimits;
  }

  @Override
  public boolean knowsUnnamedOrigin() {
    return knowsUnnamedOrigin;
  }

  /** Interest with a wildcard may cover a subject that is not exported. */
  @Override
  public boolean allows(byte[] buffer, int offset, int length) {
    return accepted.allows(buffer, offset, length);
  }

  // ---- the beginning

  @Override
  public void onOpen(StreamChannel opened) {
    ClusterOptions options = mesh.options();
    accepted = new SubjectFilter(options.permissions().flatMap(Permissions::subscribe));
    LinkSpec spec = new LinkSpec(LinkRole.ROUTE, this, options.timing().writes());
    attach(opened, mesh.links().open(spec, opened), options.access().timeout());
    secure(
        options.tls(),
        target != null,
        () -> {
          hold();
          mesh.whenReady(() -> resume(() -> greet(options)));
        });
  }

  /** What this server said of itself when the handshake began. Thread: the loop. */
  public RouteInfo ownInfoAtGreeting() {
    return ownInfoAtGreeting;
  }

  private void greet(ClusterOptions options) {
    ownInfoAtGreeting = mesh.ownInfo();
    if (target == null) {
      unsentInfo = options;
      if (options.access().user().isEmpty()) {
        sendFirstInfo();
      } else {
        // From INFO on, nats-server takes the route for open and ignores gossip about this server.
        // While its retries of a former password wait in the throttle, it would try no other.
        infoTimer =
            channel()
                .loop()
                .schedule(this::sendFirstInfo, INFO_DELAY_MILLIS, TimeUnit.MILLISECONDS);
      }
      return;
    }
    ClusterName name = mesh.clusterName();
    send(
        new RouteConnect(
                mesh.ownInfo().id(),
                target.url().user(),
                target.url().password(),
                name.current(),
                name.isDynamic(),
                "")
            .frame(options.tls().isPresent()));
  }

  private void sendFirstInfo() {
    if (unsentInfo != null) {
      send(mesh.ownInfo().with("compression", unsentInfo.compression().mode().text()).frame());
      unsentInfo = null;
    }
  }

  // ---- input

  @Override
  public void line(Verb verb, byte[] buffer, int start, int end) {
    switch (verb) {
      case CONNECT -> connect(RouteConnect.read(buffer, start, end));
      case INFO -> info(RouteInfo.read(buffer, start, end));
      case PING -> {
        require(target != null || state != State.GREETING, verb);
        pinged();
      }
      case PONG -> {
        if (ponged()) {
          mesh.confirmed(this);
        }
      }
      case ERROR -> {
        require(target != null || state != State.GREETING, verb); // strangers write no log
        refused(buffer, start, end);
      }
      case OK -> {
        require(state == State.ESTABLISHED, verb);
        noted(buffer, start, end);
      }
      default -> require(false, verb);
    }
  }

  private void connect(RouteConnect shown) {
    require(target == null && state == State.GREETING, Verb.CONNECT);
    infoTimer.close();
    if (!shown.wrongPort().isEmpty()) {
      sendFirstInfo();
      refuse(shown.wrongPort(), "Incorrect Port");
      return;
    }
    hold();
    mesh.authenticate(
        shown.user(), shown.password(), channel(), login -> resume(() -> judged(shown, login)));
  }

  private void judged(RouteConnect shown, Result login) {
    sendFirstInfo();
    if (login != Result.RIGHT) {
      refuseLogin(login);
      return;
    }
    if (!mesh.clusterName().agree(shown.cluster(), shown.dynamic())) {
      refuse(
          "Rejecting connection, cluster name \""
              + shown.cluster()
              + "\" does not match \""
              + mesh.clusterName().current()
              + '"',
          "Cluster Name Conflict");
      return;
    }
    state = State.IDENTIFYING;
    bePatient(mesh.pings());
  }

  private void info(RouteInfo told) {
    if (state == State.ESTABLISHED) {
      mesh.heard(this, told);
      return;
    }
    require(state == (target == null ? State.IDENTIFYING : State.GREETING), Verb.INFO);
    if (!told.cluster().isEmpty()
        && !mesh.clusterName().agree(told.cluster(), told.hasDynamicCluster())) {
      fail("Cluster Name Conflict");
      return;
    }
    if (told.fields().flag("jetstream")
        && mesh.options().hasJetStream()) { // only nats-server sets it
      refuse(
          "Natrium and nats-server cannot both have JetStream in one cluster: switch it off on one side, or connect them as leaf nodes with different domains",
          "JetStream Conflict");
      return;
    }
    if (!negotiated && compresses(told)) {
      return; // the other server says again who it is, compressed
    }
    info = told.from(target == null ? channel().peer().host() : target.url().host());
    account = target == null ? told.account() : target.account();
    enter();
  }

  /** Agrees on the compression; true if what follows is compressed. */
  private boolean compresses(RouteInfo told) {
    negotiated = true;
    if (!agree(mesh.options().compression(), told.compression())) {
      return false;
    }
    byte[] answer =
        mesh.ownInfo()
            .with("compression", agreedMode())
            .with("route_account", target == null ? null : emptyToNull(target.account()))
            .frame();
    // Whoever has opened the connection answers in clear, the other one compressed.
    if (target != null) {
      send(answer);
    }
    compress();
    if (target == null) {
      send(answer);
    }
    return true;
  }

  private static String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  private void enter() {
    Mesh.Admission admission = mesh.enter(this);
    if (admission instanceof Refused refused) {
      if (refused.error().isEmpty()) {
        fail(refused.reason());
      } else {
        refuse(refused.error(), refused.reason());
      }
      return;
    }
    Admitted admitted = (Admitted) admission;
    state = State.ESTABLISHED;
    appliesReadLimits = ServerFields.appliesReadLimits(info.fields());
    knowsUnnamedOrigin = info.fields().flag("ln");
    if (target != null) {
      send(
          mesh.ownInfo()
              .with("compression", agreedMode())
              .with("route_account", emptyToNull(account))
              .with("route_pool_idx", admitted.poolIndex() == 0 ? null : admitted.poolIndex())
              .with("gossip_mode", target.gossipMode() == 0 ? null : target.gossipMode())
              .frame());
    }
    link().introduce(info.name(), info.protocol() >= ServerFields.TRACING);
    carried = admitted.accounts();
    link().leadsTo(info.id(), carried);
    tellInterest();
    establish(dialect(), mesh.pings());
    LOG.info("{} - rid:{} - Route connection created", label(), id());
  }

  private void tellInterest() {
    SubjectFilter wanted =
        new SubjectFilter(mesh.options().permissions().flatMap(Permissions::publish));
    Registration former = interest;
    interest =
        mesh.links()
            .observe(LinkRole.ROUTE, carried, new InterestWriter(link().wire(), wanted, dialect()));
    former.close();
  }

  @Override
  public LinkAccount rowsOf(String named, Message first) {
    return linked("", named);
  }

  @Override
  public void interest(InterestLine told) {
    if (!accepted.allows(told.subject())) {
      LOG.debug("{} - Can not export {}, ignoring remote subscription", label(), told);
      return;
    }
    linked(told.origin(), told.account()).interest(told.subject(), told.queue(), told.weight());
  }

  @Override
  public void message(String origin, String named, Message message, List<byte[]> queues) {
    linked(origin, named).publish(message, queues);
  }

  private LinkAccount linked(String origin, String named) {
    LinkAccount linked = link().account(named.isEmpty() ? account : named);
    return origin.isEmpty()
        ? linked
        : linked.ofLeaves(origin.equals(InterestLine.NO_CLUSTER) ? "" : origin);
  }

  private Dialect dialect() {
    return account.isEmpty() ? Dialect.ALL_ACCOUNTS : Dialect.ONE_ACCOUNT;
  }

  @Override
  protected void closed(String why) {
    state = State.ENDED;
    infoTimer.close();
    interest.close();
    LOG.info("{} - rid:{} - Router connection closed: {}", label(), id(), why);
    mesh.left(this);
  }
}
