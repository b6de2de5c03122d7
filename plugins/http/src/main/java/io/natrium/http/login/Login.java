package io.natrium.http.login;

import io.natrium.http.wire.Deadline;
import io.natrium.http.wire.Problem;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.SessionListener;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.TlsInfo;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of the kernel without a socket, shared by all requests of one {@link Identity} on any
 * connections. To the kernel it is the channel of an ordinary session, so permissions, limits,
 * revocations and expiry apply by themselves.
 *
 * <p>Owner: the loop of the first request. Its lock guards the state and the callers, which come
 * from any loop.
 */
final class Login implements StreamChannel, SessionListener {
  /** It counts as a connection of its account, so it does not stay long. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** An authenticator may change its mind without telling, as a callout does. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Duration TICK = Duration.ofSeconds(1);

  private enum State {
    CHECKING,
    ADMITTED,
    /** Serves the requests that it has, and no new ones. */
    RETIRED,
    CLOSED
  }

  private final Identity identity;
  private final IoLoop loop;
  private final PeerInfo peer;
  private final long started = System.nanoTime();
  private final CompletableFuture<Void> admitted = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Set<Caller> callers = new HashSet<>();
  private final Deadline tick;
  private volatile State state = State.CHECKING;
  private long lastUsed = started;
  private @Nullable ClientSession session;
  private @Nullable PublishQueue publishes;
  private @Nullable Replies replies;
  private String user = "";

  Login(Identity identity, IoLoop loop, int port) {
    this.identity = identity;
    this.loop = loop;
    peer =
        new PeerInfo(
            "http",
            identity.host(),
            port,
            identity.needsSecret() ? Map.of(PeerInfo.NEEDS_SECRET, "true") : Map.of());
    tick = new Deadline(loop, this::tick);
  }

  void authenticate(Sessions sessions, Credentials credentials) {
    try {
      session = sessions.open(new SessionSpec("http", this, identity.byCertificate(), this));
    } catch (IllegalStateException stopped) {
      onEnded(CloseReason.SERVER_SHUTDOWN);
      return;
    }
    publishes = new PublishQueue(loop, session);
    if (state != State.CLOSED) {
      session.authenticate(credentials, ClientDescription.UNKNOWN);
    }
  }

  CompletableFuture<Void> admitted() {
    return admitted;
  }

  CompletableFuture<Void> ended() {
    return ended;
  }

  ClientSession session() {
    return Objects.requireNonNull(session);
  }

  PublishQueue publishes() {
    return Objects.requireNonNull(publishes);
  }

  Replies replies() {
    return Objects.requireNonNull(replies);
  }

  /** The user of the grant; empty if the server has asked for no credentials. */
  String user() {
    return user;
  }

  /** States only advance; false if this one is reached or past. */
  private synchronized boolean advance(State to) {
    boolean advances = state.compareTo(to) < 0;
    state = advances ? to : state;
    return advances;
  }

  /** False if the request needs a new login. */
  synchronized boolean join(Caller caller) {
    return state.compareTo(State.RETIRED) < 0 && callers.add(caller);
  }

  synchronized void leave(Caller caller) {
    callers.remove(caller);
    lastUsed = System.nanoTime();
    if (state == State.RETIRED) {
      retire();
    }
  }

  synchronized boolean isIdle() {
    return callers.isEmpty();
  }

  private synchronized List<Caller> callers() {
    return List.copyOf(callers);
  }

  synchronized void retire() {
    advance(State.RETIRED);
    if (callers.isEmpty()) {
      end(CloseReason.CLIENT_CLOSED);
    }
  }

  /** Thread: any. */
  void end(CloseReason reason) {
    loop.execute(
        () -> {
          if (state != State.CLOSED) {
            session().close(reason);
          }
        });
  }

  private void tick() {
    long now = System.nanoTime();
    publishes().expire(now);
    synchronized (this) {
      if (now - started > MAX_AGE_NANOS || (callers.isEmpty() && now - lastUsed > IDLE_NANOS)) {
        retire();
      }
    }
    tick.set(TICK);
  }

  /** Asks the session on its loop, and completes on the caller's. */
  <T> CompletableFuture<T> ask(IoLoop caller, Function<ClientSession, T> question) {
    return CompletableFuture.supplyAsync(
            () -> {
              if (state == State.CLOSED) {
                throw new Problem(503, "the login has ended");
              }
              return question.apply(session());
            },
            loop)
        .whenCompleteAsync((answer, failure) -> {}, caller);
  }

  @Override
  public void onGranted(Grant grant) {
    if (replies == null) {
      user = grant.user();
      replies = new Replies(session(), grant, identity.inboxPrefix());
      advance(State.ADMITTED);
      tick.set(TICK);
      admitted.complete(null);
    } else {
      retire();
      replies.checkPermission();
      callers().forEach(Caller::rightsChanged);
    }
  }

  @Override
  public void onDenied(String error) {
    publishes().denied(error);
  }

  @Override
  public void onEnded(CloseReason reason) {
    advance(State.CLOSED);
    tick.cancel();
    Problem why = problemOf(reason);
    callers().forEach(caller -> caller.loginEnded(why));
    if (publishes != null) {
      publishes.close(why);
    }
    admitted.completeExceptionally(why);
    ended.complete(null);
  }

  private static Problem problemOf(CloseReason reason) {
    return switch (reason) {
      case AUTHENTICATION_VIOLATION,
          AUTHENTICATION_EXPIRED,
          REVOCATION,
          MISSING_ACCOUNT,
          PROXY_REQUIRED,
          PROXY_NOT_TRUSTED ->
          new Problem(401, reason.text());
      case MAX_ACCOUNT_CONNECTIONS_EXCEEDED, MAX_SUBSCRIPTIONS_EXCEEDED ->
          new Problem(403, reason.text());
      default -> new Problem(503, "the login has ended: " + reason.text());
    };
  }

  @Override
  public PeerInfo peer() {
    return peer;
  }

  @Override
  public IoLoop loop() {
    return loop;
  }

  @Override
  public Optional<TlsInfo> tls() {
    return identity.tls();
  }

  @Override
  public void requestFlush() {
    // Messages go to sinks, so the session's outbound buffer stays empty.
  }

  @Override
  public void pauseReads() {
    publishes().pause(true);
  }

  @Override
  public void resumeReads() {
    publishes().pause(false);
  }

  @Override
  public void close(boolean flushFirst) {
    if (advance(State.CLOSED)) {
      if (loop.inLoop() && publishes != null) {
        publishes.pause(true);
      }
      loop.execute(() -> session().ended(CloseCause.LOCAL));
    }
  }
}
