package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.permission.PublishGuard;
import io.natrium.kernel.permission.ReservedSubjects;
import io.natrium.kernel.permission.Rights;
import io.natrium.kernel.service.IntroducedSink;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.wire.Quoted;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Who a client is and what it may do. Written by its loop; volatile fields are read by any thread.
 */
public final class Authorization {

  private static final int TLS_BYTES = 2 << 10;
  private static final int CERTIFICATE_BYTES = 1 << 10;
  private static final int MAX_INTRODUCTION_BYTES = 768;
  private static final Grant NOBODY = new Grant(Grant.GLOBAL_ACCOUNT, "");
  static final String MASKED = "[REDACTED]";

  private volatile Grant grant = NOBODY;
  private volatile String grantedUser = "";
  private volatile ClientDescription client = ClientDescription.UNKNOWN;
  private volatile AuthRequest request;
  private volatile Rights rights = Rights.ALL;
  private volatile Optional<TlsInfo> tls = Optional.empty();
  private volatile boolean tlsFirst;
  private volatile boolean isUserMasked;
  private volatile Named named; // null until a message needs it
  private volatile Actor actor; // null until an action needs it
  private volatile Introduction introduction; // null until a request needs it
  private PublishGuard guard;
  private AccountLimits accountLimits = AccountLimits.NONE;

  private record Named(Grant grant, byte[] lines) {}

  /** Headers that describe the client, with the values in them that change without a new grant. */
  private record Introduction(byte[] headers, Account account, long roundTrip, String cluster) {}

  void grant(Grant newGrant, AccountLimits limits, Function<Rights, PublishGuard> guards) {
    grantedUser = masked(newGrant.user());
    grant = newGrant;
    actor = null;
    introduction = null;
    accountLimits = limits;
    rights = newGrant.permissions().map(Rights::of).orElse(Rights.ALL);
    guard = guards.apply(rights);
  }

  /** Bytes of heap that the login takes beside those of any connection, roughly. */
  long weight(Optional<TlsInfo> encryption) {
    Credentials shown = request == null ? Credentials.NONE : request.credentials();
    return rights.weight()
        + shown.user().length()
        + shown.password().length()
        + shown.token().length()
        + shown.jwt().length()
        + client.name().length()
        + client.language().length()
        + client.version().length()
        + encryption
            .map(agreed -> TLS_BYTES + CERTIFICATE_BYTES * agreed.peerCertificates().size())
            .orElse(0);
  }

  /** The grant that authentication returned. Thread: any. */
  public Grant grant() {
    return grant;
  }

  /** Whether the TLS handshake came before INFO. Thread: any. */
  boolean tlsFirst() {
    return tlsFirst;
  }

  /** What the TLS handshake agreed on. Thread: any. */
  public Optional<TlsInfo> tls() {
    return tls.or(() -> Optional.ofNullable(request).flatMap(AuthRequest::tls));
  }

  public void tls(Optional<TlsInfo> agreed, boolean first) {
    tls = agreed;
    tlsFirst = first;
  }

  public ClientDescription client() {
    return client;
  }

  public void client(ClientDescription description) {
    client = description;
    introduction = null;
  }

  /** What the client authenticated with, null if it did not have to. Thread: any. */
  public AuthRequest request() {
    return request;
  }

  public void request(AuthRequest shown) {
    request = shown;
  }

  /** Hides the name of a client that is refused. */
  void maskUser() {
    isUserMasked = true;
  }

  /** The nkey, or the user of the grant, or the token that the client authenticated with. */
  private Credentials login() {
    Credentials shown = request == null ? Credentials.NONE : request.credentials();
    String name = hasUser() ? grantedUser : shown.user();
    // MQTT has one field for both; if the token was right, a name that equals it is secret.
    String password = grant.user().equals(MASKED) ? "" : shown.password();
    return new Credentials(name, password, hasUser() ? "" : shown.token(), "", shown.nkey(), "");
  }

  /** Users who are named by their tokens are masked, but stay apart for quotas and sessions. */
  private static String masked(String user) {
    return Credentials.containsJwt(user)
        ? MASKED + UUID.nameUUIDFromBytes(user.getBytes(UTF_8))
        : user;
  }

  /** The name of the client for monitoring and events, empty if it has none. Thread: any. */
  public String user() {
    return isUserMasked ? MASKED : login().shownAs();
  }

  /** Whether the grant names a user, which that of the server's token does not. Thread: any. */
  boolean hasUser() {
    return !grant.user().isEmpty() && !grant.user().equals(MASKED);
  }

  /** The end of a header block with the client as its sender. Thread: any. */
  byte[] senderLines() {
    Grant now = grant;
    Named known = named;
    if (known == null || known.grant() != now) {
      boolean isNamed = hasUser() && !now.isAnonymous() && !isSecret(now.user());
      known = new Named(now, SenderStamp.lines(now.account(), isNamed ? now.user() : ""));
      named = known;
    }
    return known.lines();
  }

  /** The client for audit observers. Allocates once for each grant. */
  Actor actor(Session session) {
    Actor known = actor;
    if (known == null) {
      known = session.audit().actor(grant.account(), userWithoutSecret(), client.name());
      actor = known;
    }
    return known;
  }

  /** The headers that describe the client to the server's services. Long ones are not kept. */
  byte[] introduction(Session session) {
    Introduction known = introduction;
    String cluster = session.environment().accounts().cluster();
    if (known == null
        || known.account() != session.account()
        || known.roundTrip() != session.roundTrip()
        || !Objects.equals(known.cluster(), cluster)) {
      known =
          new Introduction(
              IntroducedSink.headers("", session, false),
              session.account(),
              session.roundTrip(),
              cluster);
      introduction = known.headers().length <= MAX_INTRODUCTION_BYTES ? known : null;
    }
    return known.headers();
  }

  private String userWithoutSecret() {
    String name = user();
    return !name.isEmpty() && isSecret(name) ? MASKED : name;
  }

  /** An authenticator may name a user by its token, which MQTT sends as the password. */
  private boolean isSecret(String name) {
    Credentials shown = request == null ? Credentials.NONE : request.credentials();
    boolean isUserName = name.equals(shown.user()) && !shown.password().isEmpty();
    return Credentials.containsJwt(name)
        || (!isUserName && (name.equals(shown.token()) || name.equals(shown.password())));
  }

  /** The name of the client with its kind, for the log. */
  String described() {
    String login = login().described();
    return login.isEmpty() ? "User \"N/A\"" : login;
  }

  /** What follows the address of the client in each line of the log. */
  String suffix(String account) {
    Credentials login = login();
    if (login.shownAs().isEmpty()) {
      return "";
    }
    String name = login.user().isEmpty() ? "/token" : "/user:" + login.shownAs();
    return " - "
        + Quoted.of(account + (login.nkey().isEmpty() ? name : "/nkey:" + login.shownAs()));
  }

  Rights rights() {
    return rights;
  }

  /** The stored subjects that the client may read in an account, null for all. Thread: any. */
  public ReadLimit readLimit(Account in) {
    if (in == null) {
      return null;
    }
    if (in.limitsReads()) {
      return rights.readLimit();
    }
    ReadLimit denies = rights.denyLimit();
    return denies != null && in.hooks().checksDenies() ? denies : null;
  }

  /** Null if the client may publish to every subject. */
  public PublishGuard guard() {
    return guard;
  }

  /** True if the client may subscribe; the queue group is null for none. */
  public boolean maySubscribe(byte[] subject, byte[] queue) {
    return rights.maySubscribe(subject, queue);
  }

  /** True if the client may be given messages of a literal subject. Thread: any. */
  boolean mayReceive(byte[] bytes, int offset, int length) {
    Rights current = rights;
    return current == Rights.ALL
        || current.maySubscribe(Arrays.copyOfRange(bytes, offset, offset + length), null);
  }

  /** Judges a publish, see {@link PublishGuard}. */
  int judgePublish(byte[] bytes, int offset, int length) {
    if (guard == null) {
      return PublishGuard.ALLOWED;
    }
    return ReservedSubjects.needsAllPermissions(bytes, offset, length)
        ? PublishGuard.DENIED
        : guard.judge(bytes, offset, length);
  }

  /** True if the client may not use a reply subject. */
  boolean refusesReply(byte[] bytes, int offset, int length) {
    return ReservedSubjects.refusesReply(bytes, offset, length)
        || (guard != null && ReservedSubjects.needsAllPermissions(bytes, offset, length));
  }

  /** True if the client may publish to a subject other than as an answer. */
  boolean mayPublish(byte[] subject) {
    return guard == null
        || (guard.allows(subject, 0, subject.length)
            && !ReservedSubjects.needsAllPermissions(subject, 0, subject.length));
  }

  /** The least limit of server, account and user. */
  int maxPayload(int server) {
    return (int) least(least(server, accountLimits.payload()), grant.limits().payload());
  }

  /** The least limit of server (0 for none), account and user; -1 for none. */
  long maxSubscriptions(int server) {
    long account = least(server <= 0 ? -1 : server, accountLimits.subscriptions());
    return least(account, grant.limits().subscriptions());
  }

  private static long least(long one, long other) {
    if (one < 0) {
      return other;
    }
    return other < 0 ? one : Math.min(one, other);
  }

  /** Describes the client as a JSON object for services of other accounts. */
  String info(Session session, boolean detailed, boolean withServer) {
    Account account = session.account();
    JsonOut json = new JsonOut().beginObject();
    if (detailed) {
      json.name("start").value(DateTimeFormatter.ISO_INSTANT.format(session.started()));
      json.optional("host", session.channel().peer().host());
      json.name("id").value(session.id());
    }
    json.optional("acc", account == null ? "" : account.name());
    if (detailed) {
      // JetStream logs the user of a request that has come through the system account.
      boolean isHidden = withServer && !grantedUser.isEmpty() && isSecret(grantedUser);
      json.optional("user", isHidden ? MASKED : grantedUser);
      json.optional("name", client.name());
      json.optional("lang", client.language());
      json.optional("ver", client.version());
    }
    json.optional("rtt", Math.max(0, session.roundTrip()));
    if (detailed || withServer) {
      json.optional("server", session.environment().serverName().get());
      json.optional("cluster", session.environment().accounts().cluster());
    }
    if (detailed) {
      json.name("kind")
          .value(session.kind())
          .optional("client_type", session.isLeafNode() ? "" : Snapshots.typeOf(session));
    }
    return json.endObject().text();
  }
}
