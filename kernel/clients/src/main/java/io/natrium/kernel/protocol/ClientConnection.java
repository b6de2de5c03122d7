package io.natrium.kernel.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.protocol.InfoDocument.ConnectionFacts;
import io.natrium.kernel.session.AuthError;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionLimits;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.ReadTarget;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.wire.Quoted;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of a client: the verbs of the protocol. The order of checks, the errors and the
 * reasons to close are the reference's. Owned by the loop of its channel.
 */
final class ClientConnection implements StreamHandler {

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final byte[] OK = "+OK\r\n".getBytes(US_ASCII);
  private static final byte[] PONG = "PONG\r\n".getBytes(US_ASCII);
  private static final int NEWEST_PROTOCOL = 1;

  /** Missing bytes of a frame from which on the transport reads into its memory directly. */
  private static final int LEAST_READ = 4096;

  /** Blanks and the like that an unfinished line may have beside what counts. */
  private static final int LINE_ROOM = 1 << 16;

  private final SessionEnvironment environment;
  private final Supplier<InfoDocument> info;
  private final Supplier<ListenerTls> tls;
  private CarryOver carry;
  private final ConnectOptions options = new ConnectOptions();

  private Session session;
  private ClientParser parser;
  private Encryption encryption;
  private Authentication authentication;
  private ClientTrace trace;
  private ClientSubscriptions subscriptions;
  private ClientPublishing publishing;
  private boolean connectReceived;
  private boolean firstPongSent;
  private boolean suspended;
  private boolean parked;
  private boolean active;

  ClientConnection(
      SessionEnvironment environment, Supplier<InfoDocument> info, Supplier<ListenerTls> tls) {
    this.environment = environment;
    this.info = info;
    this.tls = tls;
  }

  // ---- transport

  @Override
  public void onOpen(StreamChannel channel) {
    session = new Session(environment, channel);
    parser = new ClientParser(this, session.batchMemory());
    session.binding().onAuthorizationChanged(this::lookAgain);
    authentication = new Authentication(session, environment.auth());
    session.input().onGivenUp(this::giveUp);
    carry = new CarryOver(environment.loops().spares(), session.input(), this::onFilled);
    trace = new ClientTrace(session);
    subscriptions = new ClientSubscriptions(this, session, trace);
    publishing = new ClientPublishing(this, session, options, trace);
    boolean entered = session.enter();
    LOG.debug("{} - Client connection created", session.label());
    ListenerTls terms = tls.get();
    encryption = new Encryption(session, terms, () -> greet(terms), this::settled);
    encryption.begin(entered);
    if (!entered) {
      reject("maximum connections exceeded", CloseReason.MAX_CONNECTIONS_EXCEEDED);
    }
    session.endBatch(0, 0, false);
  }

  private void greet(ListenerTls terms) {
    authentication.begin(terms.spec());
    session.send(infoDocument().write(facts(false)));
    session.endBatch(0, 0, false);
    if (!authentication.isAwaited()) {
      authentication.admitOpen();
    }
  }

  private void settled() {
    session.keepalive().start();
    authentication.startClock();
  }

  private InfoDocument infoDocument() {
    Optional<Endpoint> endpoint = session.channel().peer().endpoint();
    return endpoint.isPresent()
        ? new InfoDocument(info.get().server().at(endpoint.get()))
        : info.get();
  }

  private ConnectionFacts facts(boolean connectInfo) {
    String account = connectInfo ? session.account().name() : "";
    Optional<Endpoint> endpoint = session.channel().peer().endpoint();
    boolean encrypted = endpoint.isPresent() && endpoint.get().tls();
    ListenerTls terms = tls.get();
    return new ConnectionFacts(
        session.id(),
        session.channel().peer().host(),
        authentication.nonce(),
        authentication.isAnnounced(),
        endpoint.isPresent() ? encrypted : terms.required() || encryption.wasFirst(),
        terms.verifies(),
        endpoint.isPresent() ? encrypted : terms.available(),
        session.maxPayload(),
        connectInfo,
        account,
        connectInfo && session.account() == environment.accounts().system());
  }

  private void lookAgain() {
    parser.forget();
    trace.lookAgain();
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    if (!encryption.isSettled() && encryption.take(buffer, offset, length)) {
      return;
    }
    int end = offset + length;
    int at = offset;
    while (!carry.isEmpty() && at < end && isReading()) {
      at = feedCarry(buffer, at, end);
    }
    if (at < end && isReading()) {
      at = parser.parse(buffer, at, end);
    }
    if (at < end && !session.isClosing()) {
      keep(buffer, at, end - at);
    }
    finishBatch();
  }

  @Override
  public ReadTarget readTarget() {
    int needed = Math.min(parser.needed(), mostCarried());
    boolean large = needed - carry.length() >= LEAST_READ;
    return large && !carry.isEmpty() && isReading() ? carry.await(needed) : null;
  }

  private void onFilled() {
    if (carry.length() >= parser.needed()) {
      parseCarry();
    }
    finishBatch();
  }

  /** Keeps the rest of a read: an unfinished frame, or what follows a CONNECT without a verdict. */
  private void keep(byte[] buffer, int at, int count) {
    boolean unknown = !suspended && parser.needed() == 0;
    if (unknown && carry.length() + count > longestLine() + LINE_ROOM) {
      exceedControlLine();
      return;
    }
    carry.append(buffer, at, count, Math.min(parser.needed(), mostCarried()));
  }

  @Override
  public boolean holdsMessages() {
    return publishing != null && publishing.holdsMessages();
  }

  @Override
  public void onHeldBack(long bytes) {
    if (session != null) {
      session.input().holdsBack(bytes);
      if (bytes > 0 && connectReceived) { // more of a compressed message has come
        session.keepalive().excuse();
      }
    }
  }

  /** Closes the connection because others need the memory of its unfinished message. */
  private void giveUp() {
    if (session.isClosing()) {
      return;
    }
    LOG.warn(
        "{} - an unfinished message is given up after {} bytes: there is no memory for all that"
            + " clients have begun to send",
        session.label(),
        carry.length());
    carry.clear();
    fail("Stale Connection", CloseReason.STALE_CONNECTION);
  }

  /** Completes the carried frame and parses it; gives the offset behind what it took. */
  private int feedCarry(byte[] buffer, int at, int end) {
    int needed = parser.needed() - carry.length();
    int count = needed > 0 ? Math.min(needed, end - at) : lineLength(buffer, at, end);
    keep(buffer, at, count);
    if (count >= needed && isReading()) {
      parseCarry();
    }
    return at + count;
  }

  private void parseCarry() {
    int used = parser.parse(carry.bytes(), 0, carry.length());
    session.endRun();
    carry.drop(used);
    if (carry.isEmpty()) {
      carry.trim();
    }
  }

  private long longestLine() {
    SessionLimits limits = session.limits();
    return Math.max(limits.maxControlLine(), limits.maxConnectLine());
  }

  private int mostCarried() {
    return session.limits().maxPayload() + session.limits().maxControlLine() + 64;
  }

  private static int lineLength(byte[] buffer, int at, int end) {
    for (int i = at; i < end; i++) {
      if (buffer[i] == '\n') {
        return i + 1 - at;
      }
    }
    return end - at;
  }

  private void finishBatch() {
    session.input().unfinished(carry.length(), parser.needed());
    if (parser.needed() > 0) { // not for a line, which anybody can send before a login
      session.keepalive().excuse();
    }
    publishing.endBatch(active);
    parser.endBatch();
    active = false;
  }

  @Override
  public Outbound outbound() {
    return session.outbound();
  }

  @Override
  public Optional<CloseNotice> closeNotice() {
    return session == null ? Optional.empty() : Optional.of(CloseNotices.of(session.closeReason()));
  }

  @Override
  public void onLeaving() {
    if (session != null) {
      session.tellLeaving();
    }
  }

  @Override
  public void onClosed(CloseCause cause) {
    if (session != null) {
      encryption.end();
      authentication.end();
      carry.clear();
      session.ended(cause);
    }
  }

  // ---- what the parser asks

  boolean isReading() {
    return !suspended && !session.isClosing();
  }

  boolean mayBegin(byte verb) {
    if (!authentication.isAwaited() || (verb | 0x20) == 'c') {
      return true;
    }
    if (authentication.takesAnonymous()) {
      return mayBeginAnonymously();
    }
    violateAuthorization(AuthError.NOT_ASKED);
    return false;
  }

  private boolean mayBeginAnonymously() {
    connectReceived = true;
    suspend();
    authentication.decide(
        Credentials.NONE, options.description(session.id()), true, this::decidedOnAnonymous);
    parkIfSuspended();
    return isReading();
  }

  private void decidedOnAnonymous(AuthDecision.Deny refusal) {
    if (session.isClosing()) {
      return;
    }
    if (refusal != null) {
      violateAuthorization(refusal);
    }
    proceed();
  }

  boolean isTooLong(int length) {
    if (length <= session.limits().maxControlLine()) {
      return false;
    }
    exceedControlLine();
    return true;
  }

  boolean isConnectTooLong(byte[] buffer, int offset, int length) {
    if (length <= session.limits().connectLimit(environment.auth().maxConnectLine())) {
      return false;
    }
    ConnectOptions.postQuantumProblem(buffer, offset, length)
        .ifPresent(problem -> LOG.error("{} - {}", session.label(), problem));
    exceedControlLine();
    return true;
  }

  private void exceedControlLine() {
    reject("maximum control line exceeded", CloseReason.MAX_CONTROL_LINE_EXCEEDED);
  }

  boolean takesHeaders() {
    return session.outbound().headers();
  }

  boolean isPayloadTooLong(int size) {
    int most = session.maxPayload();
    if (size <= most) {
      return false;
    }
    LOG.error("{} - maximum payload exceeded: {} vs {}", session.label(), size, most);
    fail("Maximum Payload Violation", CloseReason.MAX_PAYLOAD_EXCEEDED);
    return true;
  }

  ClientSubscriptions subscriptions() {
    return subscriptions;
  }

  ClientPublishing publishing() {
    return publishing;
  }

  // ---- what the verbs ask

  void heard() {
    active = true;
  }

  void acknowledge() {
    if (options.verbose) {
      trace.answer("OK");
      session.send(OK);
    }
  }

  /** Stops parsing until the client is authenticated. */
  void suspend() {
    suspended = true;
  }

  /** Pauses reads if the verdict did not come at once. */
  void parkIfSuspended() {
    if (suspended) {
      parked = true;
      session.pause();
    }
  }

  /** Continues with what was kept while parsing was stopped. */
  void proceed() {
    suspended = false;
    if (!parked) {
      return;
    }
    parked = false;
    session.resume();
    if (!carry.isEmpty() && isReading()) {
      parseCarry();
    }
    finishBatch();
  }

  // ---- errors

  void unknownOperation(String fault) {
    LOG.error("{} - Client parser ERROR, {}", session.label(), fault);
    fail("Unknown Protocol Operation", CloseReason.PROTOCOL_VIOLATION);
  }

  /** Closes without an error to the client, as the reference does for malformed arguments. */
  void refuse(String why) {
    LOG.error("{} - {}", session.label(), why);
    session.endRun();
    session.close(CloseReason.PROTOCOL_VIOLATION);
  }

  /** Closes with an error that is logged too. */
  private void reject(String text, CloseReason reason) {
    LOG.error("{} - {}", session.label(), text);
    fail(text, reason);
  }

  private void fail(String text, CloseReason reason) {
    session.sendLastError(text);
    session.close(reason);
  }

  private void violateAuthorization(AuthDecision.Deny verdict) {
    session
        .binding()
        .reject(
            new AuthError(
                options.description(session.id()), options.credentials().shownAs(), verdict));
  }

  // ---- CONNECT

  void connect(byte[] buffer, int offset, int length) {
    trace.connect(buffer, offset, length);
    boolean first = !connectReceived;
    try {
      options.read(buffer, offset, length);
    } catch (JsonException malformed) {
      refuse("CONNECT: " + malformed.getMessage());
      return;
    }
    connectReceived = true;
    session.keepalive().connected();
    session.authorization().client(options.description(session.id()));
    session.echo(options.echo);
    session.headers(options.headers && session.limits().headers());
    session.endRun();
    suspend();
    authentication.decide(
        options.credentials(),
        options.description(session.id()),
        first,
        refusal -> decided(refusal, first));
    parkIfSuspended();
  }

  private void decided(AuthDecision.Deny refusal, boolean first) {
    if (session.isClosing()) {
      return;
    }
    if (refusal == null && first) {
      session.announceConnected();
    }
    if (refusal != null) {
      violateAuthorization(refusal);
    } else if (options.newAccount || !options.account.isEmpty()) {
      violateAuthorization(AuthError.NOT_ASKED);
    } else if (options.protocol < 0 || options.protocol > NEWEST_PROTOCOL) {
      reject("invalid client protocol", CloseReason.BAD_CLIENT_PROTOCOL_VERSION);
    } else if (options.noResponders && !session.outbound().headers()) {
      reject("no responders requires headers support", CloseReason.NO_RESPONDERS_REQUIRES_HEADERS);
    } else {
      if (first) {
        session.label(options.label());
      }
      acknowledge();
    }
    proceed();
  }

  private void tellInfo(boolean first) {
    if (options.protocol >= 1) {
      InfoDocument now = infoDocument();
      if (session.isLeaving()) {
        now = new InfoDocument(now.server().asLameDuck());
      }
      session.send(now.write(facts(first)));
    }
  }

  void info(byte[] buffer, int offset, int length) {
    try {
      new ConnectOptions().read(buffer, offset, length);
    } catch (JsonException malformed) {
      refuse("INFO from a client: " + malformed.getMessage());
    }
  }

  void clientError(byte[] buffer, int offset, int length) {
    LOG.error("{} - Client Error {}", session.label(), Quoted.escaped(buffer, offset, length));
    session.close(CloseReason.PARSE_ERROR);
  }

  // ---- PING and PONG

  void ping() {
    trace.verb("PING");
    active = true;
    trace.answer("PONG");
    session.send(PONG);
    if (connectReceived && !firstPongSent) {
      firstPongSent = true;
      // Clients fail to connect if an INFO comes in place of this PONG.
      session.onInfoChanged(() -> tellInfo(false));
      tellInfo(true);
    }
  }

  void pong() {
    trace.verb("PONG");
    session.keepalive().answered();
  }
}
