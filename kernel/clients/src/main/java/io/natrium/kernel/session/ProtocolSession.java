package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.permission.ReservedSubjects;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.subject.WellKnownSubjects;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthOutcome;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PeerInput;
import io.natrium.spi.session.PeerRights;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.RoutingGate;
import io.natrium.spi.session.SenderHeaders;
import io.natrium.spi.session.SessionListener;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A network client whose protocol a plugin speaks. Owned by the loop of its channel. */
final class ProtocolSession implements PluginSession, PeerInput, PublishPipeline.Peer {

  private static final Logger LOG = LoggerFactory.getLogger(ProtocolSession.class);

  private static final int MAX_LOGGED_NAME = 128;

  /**
   * Lets an authenticator that waits for the whole timeout, such as a callout, give its verdict.
   */
  private static final Duration VERDICT_SLACK = Duration.ofMillis(500);

  private final SessionEnvironment environment;
  private final String protocol;
  private final boolean byCertificate;
  private final SessionListener listener;
  private final Session session;
  private final Publication publication;
  private final PublishPipeline pipeline;
  private final WireSink wire;
  private final PeerRights rights;
  private Registration timer;
  private Consumer<PublishResult> onJudged = result -> {};
  private Message routed;
  private String refusal = "";
  private long sids;
  private boolean hasEnded;

  ProtocolSession(SessionEnvironment environment, SessionSpec spec) {
    this.environment = environment;
    this.protocol = spec.protocol();
    this.session = new Session(environment, spec.channel());
    this.session.protocol(protocol);
    this.byCertificate = spec.byCertificate();
    this.listener = spec.listener();
    this.session.binding().onAuthorizationChanged(this::tellGrant);
    this.publication = new Publication(session.batchMemory());
    this.pipeline = new PublishPipeline(session, this);
    this.wire = new BufferWire(session);
    this.rights = new SessionRights(session);
    this.session.input().onGivenUp(() -> session.close(CloseReason.STALE_CONNECTION));
    if (!session.enter()) {
      session.close(CloseReason.MAX_CONNECTIONS_EXCEEDED);
    }
    startClock();
  }

  /** The time for a login does not run out during a TLS handshake, which has its own timeout. */
  private void startClock() {
    boolean shakesHands =
        session.channel().tls().isEmpty()
            && session.channel().peer().endpoint().filter(Endpoint::tls).isPresent();
    timer = session.schedule(patience(), shakesHands ? this::startClock : this::expire);
  }

  private Duration patience() {
    return environment
        .auth()
        .timeout(session.channel().peer())
        .orElse(session.limits().authTimeout());
  }

  private void expire() {
    if (session.account() == null) {
      session.close(CloseReason.AUTHENTICATION_TIMEOUT);
    }
  }

  @Override
  public CompletionStage<AuthOutcome> authenticate(
      Credentials credentials, ClientDescription client) {
    CompletableFuture<AuthOutcome> outcome = new CompletableFuture<>();
    ClientDescription described =
        new ClientDescription(
            session.id(), client.name(), client.language(), client.version(), client.protocol());
    session.authorization().tls(session.channel().tls(), false);
    session.authorization().client(described);
    String name = client.name().substring(0, Math.min(client.name().length(), MAX_LOGGED_NAME));
    session.label(name.isEmpty() ? "" : " - " + Quoted.of(name));
    AuthRequest request =
        new AuthRequest(
            protocol,
            session.channel().peer(),
            session.channel().tls(),
            credentials,
            "",
            byCertificate,
            described,
            patience());
    timer.close();
    timer =
        session.schedule(
            request.patience().plus(VERDICT_SLACK),
            () -> {
              environment.auth().reportTimeout(session.label());
              outcome.complete(AuthOutcome.TIMED_OUT);
              session.close(CloseReason.AUTHENTICATION_TIMEOUT);
            });
    session.pause();
    Consumer<AuthDecision> then = decision -> outcome.complete(settle(decision, request));
    TlsDemand.refusal(request, session.label())
        .ifPresentOrElse(
            then, () -> environment.auth().decide(request, session.channel().loop(), then));
    return outcome;
  }

  private AuthOutcome settle(AuthDecision decision, AuthRequest request) {
    timer.close();
    session.resume();
    if (session.isClosing()) {
      return AuthOutcome.REFUSED; // the client left and must not be counted anywhere
    }
    Admission admission =
        decision instanceof AuthDecision.Admit admit
            ? session.binding().admit(admit.grant(), request, true)
            : Admission.NO_ACCOUNT;
    if (admission == Admission.ADMITTED) {
      session.announceConnected();
      session.binding().reviewSubscriptions(); // those of a former login
      tellGrant();
      return AuthOutcome.ADMITTED;
    }
    if (admission == Admission.ACCOUNT_FULL) {
      LOG.error("{} - maximum account active connections exceeded", session.label());
      closeSoon(CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED);
      return AuthOutcome.REFUSED;
    }
    AuthDecision.Deny verdict =
        decision instanceof AuthDecision.Deny deny ? deny : new AuthDecision.Deny("no account");
    AuthError error = new AuthError(request.client(), request.credentials().shownAs(), verdict);
    session.binding().report(error);
    closeSoon(error.reason());
    return error.isChecked() ? AuthOutcome.REFUSED : AuthOutcome.TIMED_OUT;
  }

  private void tellGrant() {
    if (session.account() != null && !session.isClosing()) {
      listener.onGranted(session.authorization().grant());
    }
  }

  @Override
  public void denied(String error) {
    listener.onDenied(error);
  }

  @Override
  public void refused(Message message, String reason, String error) {
    refusal = reason;
    denied(error);
  }

  @Override
  public boolean acknowledges() {
    return true;
  }

  @Override
  public void dropped(String reason) {
    refusal = reason;
  }

  @Override
  public Duration sincePause() {
    return session.pauses().sincePause();
  }

  @Override
  public String refusal() {
    return refusal;
  }

  /** Closes when the protocol has told the peer. */
  private void closeSoon(CloseReason reason) {
    session.channel().loop().execute(() -> session.close(reason));
  }

  @Override
  public PeerInput input() {
    return this;
  }

  @Override
  public void hold(int held, int whole) {
    session.input().hold(held, whole);
  }

  @Override
  public PeerRights rights() {
    return rights;
  }

  @Override
  public PublishResult publish(Message message) {
    refusal = "";
    int size = message.headerLength() + message.payloadLength();
    if (session.account() == null) {
      return PublishResult.DENIED;
    }
    if (size > session.maxPayload()
        || !message.hasSendableSubjects()
        || !hasValidSubject(message)) {
      return PublishResult.OVER_LIMIT;
    }
    return pipeline.publish(copyOf(message));
  }

  private Publication copyOf(Message message) {
    if (!publication.fits(null, message)) {
      session.endRun();
      publication.rewind();
    }
    publication.add(null, message);
    return publication;
  }

  @Override
  public void reportRefusedPublish(String subject) {
    session.audit().refusedPublish(subject);
  }

  @Override
  public void gate(RoutingGate gate) {
    pipeline.gate(gate);
  }

  @Override
  public PublishResult route(Message message) {
    refusal = "";
    return session.account() == null || hasEnded
        ? PublishResult.DENIED
        : pipeline.routeDeferred(copyOf(message));
  }

  /** The request that creates a consumer ends in its filter, which may have wildcards. */
  private static boolean hasValidSubject(Message message) {
    return Subjects.isValidLiteral(
            message.buffer(), message.subjectOffset(), message.subjectLength())
        || (message.subject().startsWith(WellKnownSubjects.JS_CONSUMER_CREATE)
            && Subjects.isValid(message.subject()));
  }

  @Override
  public void routing(Message message) {
    routed = message;
  }

  @Override
  public Message routed() {
    return routed;
  }

  @Override
  public void pause(boolean pause) {
    if (pause) {
      session.pause();
    } else {
      session.resume();
    }
  }

  @Override
  public void judged(PublishResult result) {
    onJudged.accept(result);
    flushTouched();
  }

  @Override
  public void onJudged(Consumer<PublishResult> listener) {
    onJudged = listener;
  }

  @Override
  public Subscription subscribe(byte[] subject, byte[] queue, MessageSink sink) {
    if (!Subjects.isValid(subject, 0, subject.length)) {
      throw new IllegalArgumentException("not a valid subject");
    }
    if (session.account() == null) {
      throw new SecurityException("the peer is not let in");
    }
    int mostTokens = session.limits().maxSubscriptionTokens();
    if (!session.authorization().maySubscribe(subject, queue)
        || (queue != null && ReservedSubjects.refusesQueue(queue))
        || (mostTokens > 0 && Subjects.tokens(subject, 0, subject.length) > mostTokens)) {
      session.audit().refusedSubscription(new String(subject, UTF_8));
      throw new SecurityException("the peer may not subscribe to this subject");
    }
    if (!session.hasRoomFor(subject, queue)) {
      throw new SecurityException("the peer may not have more subscriptions");
    }
    byte[] sid = Long.toString(++sids).getBytes(US_ASCII);
    return session.subscribe(subject.clone(), queue, sid, new InlineSink(sink));
  }

  @Override
  public void unsubscribe(Subscription subscription, long max) {
    if (subscription instanceof SubscriptionEntry entry && entry.owner() == session) {
      session.unsubscribe(entry, max);
    }
  }

  @Override
  public WireSink wire() {
    return wire;
  }

  @Override
  public Outbound outbound() {
    return session.outbound();
  }

  @Override
  public void flushTouched() {
    pipeline.endBatch(false);
    routed = null;
    refusal = "";
  }

  @Override
  public void close(CloseReason reason) {
    session.close(reason);
  }

  @Override
  public <T> CompletionStage<T> shakesHands(CompletionStage<T> handshake) {
    if (session.account() != null) {
      return handshake;
    }
    timer.close();
    return handshake.whenComplete(
        (done, failure) -> {
          if (failure == null) {
            startClock();
          }
        });
  }

  @Override
  public void onLeaving(Runnable warning) {
    session.onInfoChanged(
        () -> {
          if (session.isLeaving()) {
            warning.run();
          }
        });
  }

  @Override
  public boolean closeForFailureOf(String plugin) {
    boolean wasOpen = !session.isClosing();
    session.closeForFailureOf(plugin);
    return wasOpen;
  }

  @Override
  public void endIfForgotten(CloseCause cause) {
    if (!hasEnded) {
      ended(cause);
    }
  }

  @Override
  public void ended(CloseCause cause) {
    hasEnded = true;
    timer.close();
    session.ended(cause);
    listener.onEnded(session.closeReason());
  }

  /** What the session may do. Thread: any. */
  private record SessionRights(Session session) implements PeerRights {

    @Override
    public String account() {
      Account account = session.account();
      return account == null ? "" : account.name();
    }

    @Override
    public String user() {
      return session.authorization().user();
    }

    @Override
    public boolean hasUser() {
      return session.authorization().hasUser();
    }

    @Override
    public String tokenIssuer() {
      return session.authorization().grant().token().issuer();
    }

    @Override
    public String tokenName() {
      return session.authorization().grant().token().name();
    }

    @Override
    public void onLoginEnded(Consumer<CloseReason> listener) {
      session.binding().onLoginEnded(listener);
    }

    @Override
    public long connectionId() {
      return session.id();
    }

    @Override
    public int maxPayload() {
      return Math.max(0, session.maxPayload() - SenderStamp.maxGrowth(session));
    }

    @Override
    public Message verified(Message message) {
      if (!session.environment().accounts().hooks().senders().isOn()) {
        return message;
      }
      Message bare = SenderHeaders.without(message);
      SenderStamp stamp = new SenderStamp(session);
      boolean isCovered =
          session.account() != null
              && (stamp.covers(bare)
                  || stamp.covers(Message.of(mapped(bare.subject()), null, null, new byte[0])));
      return isCovered && stamp.obstacle(bare).isEmpty() ? stamp.copyOf(bare) : bare;
    }

    @Override
    public boolean mayPublish(byte[] bytes, int offset, int length) {
      return !ReservedSubjects.refusesPublish(bytes, offset, length, session.binding().isInSystem())
          && session.authorization().mayPublish(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    @Override
    public String mapped(String subject) {
      var mappings = session.account().mappings();
      byte[] bytes = subject.getBytes(UTF_8);
      byte[] mapped =
          mappings == null ? null : mappings.map(bytes, 0, bytes.length, ByteKey.probe());
      return mapped == null ? subject : new String(mapped, UTF_8);
    }

    @Override
    public boolean mayReceive(byte[] bytes, int offset, int length) {
      return session.authorization().mayReceive(bytes, offset, length);
    }
  }

  /** Appends to the buffer of the session. Thread: any. */
  private record BufferWire(Session session) implements WireSink {

    @Override
    public boolean write(byte[] bytes, int offset, int length) {
      int bits = session.outbound().append(bytes, offset, length);
      if ((bits & OutboundBuffer.OVERFLOW) != 0) {
        session.onOverflow(session.outbound());
      }
      return bits != 0 && (bits & OutboundBuffer.OVERFLOW) == 0;
    }

    @Override
    public void flush() {
      session.outbound().requestFlush();
    }
  }
}
