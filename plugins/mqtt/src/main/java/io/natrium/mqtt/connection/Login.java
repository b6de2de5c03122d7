package io.natrium.mqtt.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.ConnectOrder;
import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.account.Occupant;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.ConnectPacket;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.Property;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.inbound.ClientPublishes;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.message.Sender;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.session.LastingSession;
import io.natrium.mqtt.session.Presence;
import io.natrium.mqtt.session.SessionConsumer;
import io.natrium.mqtt.session.SessionOwner;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.will.Claim;
import io.natrium.mqtt.will.Departure;
import io.natrium.mqtt.will.DeviceStatus;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthOutcome;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a client in: who it is, whether another connection has its identifier, which session it
 * resumes. Ends with a CONNACK. Owned by the loop of the connection.
 */
final class Login implements Occupant {
  private static final Logger LOG = LoggerFactory.getLogger(Login.class);

  /** How the JSON object in front of every JWT begins in Base64. */
  private static final String JWT = "eyJ";

  /** The server that ends an orphaned connection writes its record up to three times. */
  private static final int MAX_RETRIES = 3;

  private static final long RIVAL_PAUSE_MILLIS = 1000;

  private final MqttConnection connection;
  private final MqttAccounts accounts;
  private final ConnectPacket connect;
  private final String id;
  private final String hash;
  private final CompletableFuture<Void> decided = new CompletableFuture<>();
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private volatile ConnectOrder.Ticket ticket = ConnectOrder.Ticket.NONE;
  private volatile boolean ended;
  private MqttAccount account;
  private Sender sender;
  private SessionRecord record;
  private LastingSession lasting;
  private int retries;
  private volatile ConnectedClient connected;

  // These are null for a session without a record, and before their time.
  private volatile Claim claim;
  private volatile Departure departure;

  private volatile boolean evicted;
  private Optional<DeviceStatus> status = Optional.empty();

  /** The will of the former connection, which this one cancels only once it has its CONNACK. */
  private Optional<AllowedWill> formerWill = Optional.empty();

  /** The latest step. The next connection with the identifier waits for its end. */
  private CompletionStage<?> step = CompletableFuture.completedStage(null);

  Login(MqttConnection connection, MqttAccounts accounts, ConnectPacket connect) {
    this.connection = connection;
    this.accounts = accounts;
    this.connect = connect;
    id = connect.clientId().isEmpty() ? UUID.randomUUID().toString() : connect.clientId();
    hash = AccountHash.of(id);
  }

  /** The client identifier, which the server assigns if the client has none. */
  String id() {
    return id;
  }

  void begin() throws PacketException {
    check();
    ClientDescription description = new ClientDescription(0, id, "", "", connect.version());
    connection.session().authenticate(credentials(), description).thenAccept(this::onOutcome);
  }

  private void check() throws PacketException {
    if (!connect.properties().authentication().isEmpty()) {
      throw new PacketException(
          ReasonCode.BAD_AUTHENTICATION_METHOD, "enhanced authentication is not supported");
    }
    if (connect.version() == 4 && connect.clientId().isEmpty() && !connect.clean()) {
      throw new PacketException(
          ReasonCode.CLIENT_ID_NOT_VALID,
          "when client ID is empty, clean session flag must be set to 1");
    }
    if (connect.version() == 4 && "".equals(connect.user())) {
      throw new PacketException(ReasonCode.BAD_USER_OR_PASSWORD, "empty user name not allowed");
    }
    if (connect.will().isPresent()) {
      Message will = PublishedMessage.of(connect.will().get(), null);
      if (MessageOrigin.qos(will) == 2 && accounts.options().rejectQos2()) {
        throw new PacketException(
            ReasonCode.QOS_NOT_SUPPORTED, "server does not accept QoS2 for Will messages");
      }
    }
  }

  /** A password may also be a token or a JWT, as with nats-server. */
  private Credentials credentials() {
    Map<String, String> known = connection.peer().attributes();
    String user = connect.user() == null ? "" : connect.user();
    String password = connect.password() == null ? "" : new String(connect.password(), UTF_8);
    if (user.isEmpty() && password.isEmpty()) {
      return new Credentials(
          known.getOrDefault(PeerInfo.USER, ""),
          known.getOrDefault(PeerInfo.PASSWORD, ""),
          known.getOrDefault(PeerInfo.TOKEN, ""),
          known.getOrDefault(PeerInfo.JWT, ""),
          "",
          "");
    }
    String jwt = password.startsWith(JWT) ? password : "";
    return new Credentials(user, password, password, jwt, "", "");
  }

  private void onOutcome(AuthOutcome outcome) {
    if (outcome == AuthOutcome.ADMITTED) {
      connection.session().rights().onLoginEnded(this::onLoginEnded);
      connection.later(this::awaitTurn);
    } else if (outcome == AuthOutcome.REFUSED) {
      connection.tell(ReasonCode.NOT_AUTHORIZED, "not authorized"); // the kernel closes
    } else {
      connection.tell(ReasonCode.SERVER_UNAVAILABLE, "the credentials could not be checked");
    }
  }

  private void onLoginEnded(CloseReason reason) {
    switch (reason) {
      // A DISCONNECT has no code for an unavailable server.
      case AUTHENTICATION_UNAVAILABLE ->
          connection.end(ReasonCode.SERVER_BUSY, reason.text(), reason);
      case MAX_SUBSCRIPTIONS_EXCEEDED ->
          connection.end(ReasonCode.QUOTA_EXCEEDED, reason.text(), reason);
      case CLIENT_CLOSED ->
          connection.end(ReasonCode.ADMINISTRATIVE_ACTION, "the account has changed", reason);
      default -> connection.end(ReasonCode.NOT_AUTHORIZED, reason.text(), reason);
    }
  }

  private void awaitTurn() {
    account = accounts.of(connection.session().rights().account());
    Runnable next = () -> connection.after(account.ready(), this::occupy);
    Duration penalty = account.identifiers().penalty(id);
    if (penalty.isZero()) {
      next.run();
    } else {
      connection.loop().schedule(next, penalty.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void occupy(String home) {
    record = new SessionRecord(account.api(), hash);
    sender = new Sender(hash, home);
    ticket = account.identifiers().nextTicket();
    CompletableFuture<Void> occupied = account.identifiers().occupy(id, this).toCompletableFuture();
    if (!occupied.isDone()) {
      Registration timer =
          connection
              .loop()
              .schedule(
                  () -> connection.fail("the former connection has not stored its end"),
                  2 * accounts.options().sessions().apiTimeout().toNanos(),
                  TimeUnit.NANOSECONDS);
      connection.after(occupied, free -> timer.close());
    }
    resume(occupied.thenCompose(free -> load()));
  }

  private void resume(CompletionStage<Optional<StoredSession>> loaded) {
    await(
        loaded
            .thenCompose(this::takeOver)
            .thenApply(this::requireHandedOver)
            .thenCompose(this::settleWill)
            .thenCompose(this::keepOrDelete),
        this::open);
  }

  private <T> void await(CompletionStage<T> next, Consumer<T> then) {
    step =
        next.handle(
            (result, failure) -> {
              if (StreamException.lacksStream(failure)) {
                account.checkStreamsAgain();
              }
              return null;
            });
    connection.after(
        next.<Runnable>thenApply(result -> () -> then.accept(result))
            .exceptionally(failure -> () -> retryOrFail(failure)),
        Runnable::run);
  }

  /** After a crash, another server may end the former connection just as the device returns. */
  private void retryOrFail(Throwable failure) {
    if (!StreamException.isOutdated(failure) || ++retries > MAX_RETRIES) {
      connection.onFailure(StreamException.causeOf(failure));
      return;
    }
    claim = null;
    lasting = null;
    status = Optional.empty();
    await(load(), this::resumeAfterRival);
  }

  /** The rival may be an attempt that this device has given up, which ends by itself. */
  private void resumeAfterRival(Optional<StoredSession> found) {
    if (!hasRival(found)) {
      resume(CompletableFuture.completedStage(found));
      return;
    }
    Runnable lookAgain = () -> resume(load().thenApply(this::requireNoRival));
    connection
        .loop()
        .schedule(() -> connection.later(lookAgain), RIVAL_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private boolean hasRival(Optional<StoredSession> found) {
    return found.isPresent()
        && found.get().presence().phase() == Presence.Phase.CONNECTED
        && account.identifiers().isOtherRunning(found.get().server());
  }

  /** Two simultaneous logins would otherwise close each other. */
  private Optional<StoredSession> requireNoRival(Optional<StoredSession> found) {
    if (hasRival(found)) {
      throw new IllegalStateException("a connection to another server has just taken it");
    }
    return found;
  }

  private CompletionStage<Optional<StoredSession>> load() {
    return record
        .load(user(), accounts.options().sessions())
        .thenCompose(found -> access().check(record, found).thenApply(allowed -> found))
        .thenApply(
            found -> {
              if (ended) { // a device may have given up this attempt, and be connected elsewhere
                throw new CancellationException("the connection has ended");
              }
              return found;
            });
  }

  private SessionAccess access() {
    return new SessionAccess(accounts, account, connection.session().rights(), id, connect.clean());
  }

  /** A server does not hand over the session of a connected client to another user. */
  private Optional<StoredSession> requireHandedOver(Optional<StoredSession> found) {
    if (found.isPresent()
        && !access().isOwn(found.get())
        && account.identifiers().isOtherRunning(found.get().server())) {
      throw new SecurityException("the client identifier is in use by another user");
    }
    return found;
  }

  /** Publishes a will that the record still has, unless the session is resumed within its delay. */
  private CompletionStage<Optional<StoredSession>> settleWill(Optional<StoredSession> found) {
    if (found.isEmpty()) {
      return CompletableFuture.completedStage(found);
    }
    StoredSession session = found.get();
    long waited = account.orphans().waited(record, session);
    CompletionStage<?> warned = account.identifiers().warnHolder(record, session);
    if (!connect.clean() && waited < session.willDelay()) {
      return warned.thenApply(done -> found);
    }
    return warned
        .thenCompose(done -> account.wills().publishNow(record, session))
        .thenApply(
            published ->
                Optional.of(
                    session
                        .after(waited)
                        .with(session.presence().orphaned().released(Optional.empty()))));
  }

  /** A session that another server has in use changes once more when that server lets go. */
  private CompletionStage<Optional<StoredSession>> takeOver(Optional<StoredSession> found) {
    String holder = found.map(StoredSession::server).orElse("");
    return !account.identifiers().isOther(holder)
        ? CompletableFuture.completedStage(found)
        : account.identifiers().takeFrom(holder, id, this).thenCompose(free -> load());
  }

  private CompletionStage<Optional<StoredSession>> keepOrDelete(Optional<StoredSession> found) {
    return found.isPresent() && (connect.clean() || found.get().expiry() == 0)
        ? record.delete(found.get()).thenApply(deleted -> Optional.empty())
        : CompletableFuture.completedStage(found);
  }

  private void open(Optional<StoredSession> former) {
    Claim fresh = account.wills().claim(record);
    Optional<AllowedWill> will = allowedWill(fresh);
    boolean clean = former.isEmpty() && connect.sessionExpiry() == 0;
    if (clean && connect.will().isEmpty()) {
      enter(false, SessionConsumer.Position.NONE);
      return;
    }
    claim = fresh;
    formerWill = former.flatMap(StoredSession::will);
    status =
        will.filter(it -> MessageOrigin.isRetained(it.message()))
            .map(it -> new DeviceStatus(account.retained(), fresh, it));
    StoredSession session =
        former
            .map(it -> it.ownedBy(access().owner()))
            .orElseGet(() -> StoredSession.empty(id, access().owner()));
    StoredSession state =
        session
            .keptFor(connect.sessionExpiry())
            .with(
                session
                    .presence()
                    .orphaned()
                    .connected(accounts.server(), fresh.number(), will.filter(this::isStorable)));
    if (clean) {
      await(record.save(state), saved -> enter(false, SessionConsumer.Position.NONE));
      return;
    }
    lasting =
        new LastingSession(
            record,
            new SessionConsumer(account.api(), state.key(), accounts.options().sessions()),
            state);
    await(lasting.open(), position -> enter(former.isPresent(), position));
  }

  private boolean isStorable(AllowedWill will) {
    boolean fits = AllowedWill.fitsRecord(will.message(), connection.session().rights());
    if (!fits) {
      LOG.warn(
          "{} - a will of over half the max payload is not stored, so it has no delay and a crash loses it",
          connection.name());
    }
    return fits;
  }

  /** The will of the CONNECT, empty if the client may not publish it now. */
  private Optional<AllowedWill> allowedWill(Claim of) {
    if (connect.will().isEmpty()) {
      return Optional.empty();
    }
    ConnectPacket.Will will = connect.will().get();
    try {
      return AllowedWill.of(
          PublishedMessage.of(will, sender),
          will.delay(),
          of.number(),
          connection.session().rights());
    } catch (PacketException invalid) {
      throw new IllegalStateException("the login has checked the will", invalid);
    }
  }

  private void enter(boolean present, SessionConsumer.Position position) {
    formerWill = Optional.empty();
    account.identifiers().announce(id, this, !present);
    connected =
        new ConnectedClient(
            connection,
            new MqttClient(connection, accounts, account, id, sender, connect, lasting),
            status);
    int most = (int) accounts.options().maxKeepAlive().toSeconds();
    boolean shortened =
        connect.version() == 5
            && most > 0
            && (connect.keepAlive() == 0 || connect.keepAlive() > most);
    int keepAlive = shortened ? most : connect.keepAlive();
    PacketWriter connack = new PacketWriter(64).writeByte(present ? 1 : 0).writeByte(0);
    if (connect.version() == 5) {
      connack.writeProperties(properties(keepAlive));
    }
    connection.send(connack.end(PacketType.CONNACK));
    connection.connected(connected, keepAlive);
    connected.open(position);
    decided.complete(null);
  }

  private PacketWriter properties(int keepAlive) {
    PacketWriter properties = new PacketWriter(64);
    properties.writeByte(Property.RECEIVE_MAXIMUM).writeShort(ClientPublishes.MOST_IN_FLIGHT);
    int largest = connection.session().rights().maxPayload() - PublishedMessage.OWN_HEADERS;
    properties
        .writeByte(Property.MAXIMUM_PACKET)
        .writeInt(Math.max(PublishedMessage.OWN_HEADERS, largest));
    properties.writeByte(Property.TOPIC_ALIAS_MAXIMUM).writeShort(accounts.offeredAliases());
    if (accounts.options().rejectQos2()) {
      properties.writeByte(Property.MAXIMUM_QOS).writeByte(1);
    }
    if (keepAlive != connect.keepAlive()) {
      properties.writeByte(Property.SERVER_KEEP_ALIVE).writeShort(keepAlive);
    }
    if (connect.clientId().isEmpty()) {
      properties.writeByte(Property.ASSIGNED_CLIENT_ID).writeText(id);
    }
    return properties;
  }

  @Override
  public String user() {
    return connection.session().rights().user();
  }

  @Override
  public boolean isConnected() {
    return !ended;
  }

  @Override
  public boolean isAdmitted() {
    return connected != null && !ended;
  }

  @Override
  public CompletionStage<Void> whenDecided() {
    return decided;
  }

  @Override
  public Optional<Claim> claim() {
    return Optional.ofNullable(claim);
  }

  @Override
  public ConnectOrder.Ticket ticket() {
    return ticket;
  }

  @Override
  public CompletionStage<Void> evict(int reason) {
    evicted = true;
    urge();
    connection.later(
        () -> {
          if (reason == ReasonCode.SESSION_TAKEN_OVER) {
            account.identifiers().onTakenOver(id);
            connection.end(
                reason,
                "another connection uses the client identifier",
                CloseReason.DUPLICATE_CLIENT_ID);
          } else if (reason == ReasonCode.ADMINISTRATIVE_ACTION) {
            connection.end(reason, "an operator has deleted the session", CloseReason.KICKED);
          } else if (reason == ReasonCode.SERVER_BUSY) {
            LOG.info(
                "{} - closed, because another server has taken its session", connection.name());
            connection.end(
                reason,
                "another server has taken the session; connect again",
                CloseReason.DUPLICATE_CLIENT_ID);
          } else {
            connection.end(
                reason, "connect again, or to another server", CloseReason.SERVER_SHUTDOWN);
          }
        });
    return gone;
  }

  @Override
  public void requirePinned(Set<String> keys) {
    connection.later(() -> connection.requirePinned(keys));
  }

  /** Stops defending the identifier before the client hears of its end, and someone acts on it. */
  void onClosing() {
    ended = true;
    decided.complete(null);
  }

  /** The connection ends. */
  void ended(String reason) {
    onClosing();
    CompletionStage<?> left = connected == null ? step : connected.leave();
    if (claim != null) {
      Optional<AllowedWill> will = connected == null ? formerWill : lastWill();
      SessionOwner owner = access().owner();
      left =
          step.thenCompose(done -> depart(owner, will, reason))
              .thenCombine(left, (stored, released) -> null);
    }
    left.whenComplete(
        (done, failure) -> {
          if (failure != null && !StreamException.isCancelled(failure)) {
            LOG.warn(
                "{} - unable to store the end of the connection: {}",
                connection.name(),
                StreamException.reasonOf(failure));
          }
          if (account != null) {
            account.identifiers().leave(id, this);
          }
          gone.complete(null);
        });
  }

  private Optional<AllowedWill> lastWill() {
    if (connect.will().isEmpty() || connected.isWillCancelled()) {
      return Optional.empty();
    }
    Optional<AllowedWill> allowed = allowedWill(claim);
    if (allowed.isEmpty()) {
      LOG.error("The will of MQTT client {} may not be published", Quoted.of(id));
    }
    return allowed;
  }

  private CompletionStage<Void> depart(
      SessionOwner owner, Optional<AllowedWill> will, String reason) {
    StoredSession state =
        lasting == null
            ? StoredSession.empty(id, owner)
            : connected == null ? lasting.state() : connected.lastState();
    StoredSession session =
        state.with(
            state
                .presence()
                .connected(accounts.server(), claim.number(), will)
                .disconnected(reason));
    departure =
        account
            .wills()
            .leave(
                claim, session, status, lasting == null ? clean -> record.erase() : this::release);
    urge();
    return departure.done();
  }

  private CompletionStage<Void> release(StoredSession session) {
    return lasting
        .save(session)
        .thenRun(
            () ->
                session.will().ifPresent(delayed -> account.orphans().onDelayed(record, session)));
  }

  private void urge() {
    if (evicted && departure != null) {
      departure.urge();
    }
  }
}
