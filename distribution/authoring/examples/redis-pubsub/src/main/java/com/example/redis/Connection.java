package com.example.redis;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.SessionListener;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one peer, one at a time. While an answer is pending, the peer is not read.
 * That keeps the answers in order, and a fast peer's backlog in its own socket. Thread: the peer's
 * loop.
 */
final class Connection implements StreamHandler, SessionListener {

  private static final Logger LOG = System.getLogger(Connection.class.getName());

  /** What a command may have beside the largest payload. */
  private static final int MAX_OVERHEAD = 16 * 1024;

  private enum State {
    READING,
    WAITING,
    CLOSED
  }

  private final Sessions sessions;
  private final Optional<TlsOptions> tls;
  private final Supplier<Duration> storeTimeout;
  private final RespReader reader = new RespReader();
  private State state = State.READING;
  private StreamChannel channel;
  private ClientSession session;
  private Commands commands;

  Connection(Sessions sessions, Optional<TlsOptions> tls, Supplier<Duration> storeTimeout) {
    this.sessions = sessions;
    this.tls = tls;
    this.storeTimeout = storeTimeout;
  }

  @Override
  public void onOpen(StreamChannel opened) {
    channel = opened;
    boolean byCertificate = tls.filter(TlsOptions::verifyAndMap).isPresent();
    session = sessions.open(new SessionSpec(RedisPlugin.ID, channel, byCertificate, this));
    commands =
        new Commands(session, new Publisher(session, channel.loop(), storeTimeout), this::close);
    tls.ifPresent(this::startTls);
  }

  /** The listener only has the certificates: the protocol says when the handshake begins. */
  private void startTls(TlsOptions options) {
    String host = channel.peer().host();
    channel
        .startTls(options, false, new byte[0])
        .exceptionally(
            failure -> { // the transport has closed the channel
              Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
              LOG.log(Level.WARNING, "TLS handshake with {0} failed: {1}", host, cause);
              return null;
            });
  }

  @Override
  public Outbound outbound() {
    return session.outbound();
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    State before = state;
    if (before != State.CLOSED) {
      reader.append(buffer, offset, length);
      serve();
    }
    if (before == State.READING && state == State.WAITING) {
      session.input().pause(true);
    }
  }

  private void serve() {
    try {
      while (state == State.READING) {
        Optional<Command> command = reader.next(maxCommand());
        if (command.isEmpty()) {
          break;
        }
        run(command.get());
      }
    } catch (ProtocolException broken) { // where the next command begins is not known
      close(Resp.error("ERR Protocol error: " + broken.getMessage()), CloseReason.PARSE_ERROR);
    }
    reader.trim();
    if (state != State.CLOSED) {
      session.input().hold(reader.held(), reader.expected());
    }
    session.flushTouched();
    session.wire().flush();
  }

  private int maxCommand() {
    return (int) Math.min(Integer.MAX_VALUE, (long) session.rights().maxPayload() + MAX_OVERHEAD);
  }

  private void run(Command command) {
    CompletableFuture<Void> answered = commands.run(command).thenAccept(this::write);
    if (answered.isDone()) {
      answered.join(); // throws a failure to the server, which logs it and closes the connection
    } else if (state == State.READING) {
      state = State.WAITING;
      // In a task of its own, because the stage completes in the middle of the server's work.
      answered.thenRunAsync(this::resume, channel.loop()).exceptionally(this::fail);
    }
  }

  private void resume() {
    if (state == State.WAITING) {
      state = State.READING;
      serve();
      if (state != State.WAITING) { // not before the backlog is done, or it would grow
        session.input().pause(false);
      }
    }
  }

  /** The server does not see what is thrown within a stage. */
  private @Nullable Void fail(Throwable failure) {
    LOG.log(Level.ERROR, "A command of " + channel.peer().host() + " failed", failure);
    close(Resp.error("ERR internal error"), CloseReason.PLUGIN_FAILURE);
    return null;
  }

  private void write(byte[] answer) {
    if (answer.length > 0) {
      session.wire().write(answer, 0, answer.length); // the server closes a peer that does not read
    }
  }

  private void close(byte[] lastAnswer, CloseReason reason) {
    write(lastAnswer);
    state = State.CLOSED;
    session.close(reason);
  }

  /** A peer that has sent its commands and closed its side still gets their answers. */
  @Override
  public boolean holdsMessages() {
    return state == State.WAITING;
  }

  @Override
  public void onGranted(Grant grant) {
    if (commands.hasLostSubscription()) { // it would otherwise wait for messages for ever
      close(
          Resp.error("NOPERM a subscription is no longer allowed"),
          CloseReason.AUTHENTICATION_VIOLATION);
    }
  }

  @Override
  public void onLeaving() {
    commands.leave();
  }

  @Override
  public void onClosed(CloseCause cause) {
    state = State.CLOSED;
    commands.end();
    session.ended(cause);
  }
}
