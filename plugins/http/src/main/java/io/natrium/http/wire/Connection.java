package io.natrium.http.wire;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.wire.Quoted;
import io.natrium.tcp.api.NettyHost;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP connection, which serves its requests in order. Owner: its loop. */
public final class Connection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LINGER = Duration.ofSeconds(2);

  /** What a connection needs of its server. */
  public interface Service {
    /** Answers a request, or fails with a {@link Problem}. */
    CompletableFuture<Void> serve(Exchange exchange);

    Duration idleTimeout();

    BufferBudget budget();
  }

  /**
   * The {@code tls} block under which a connection was accepted, and what its handshake agreed on.
   */
  public record Encryption(TlsOptions options, TlsInfo info) {}

  private enum State {
    /** The client's certificate is not verified yet. */
    HANDSHAKE,
    /** Skips what is left of the last request. */
    IDLE,
    /** A head is due, and has a short timeout. */
    HEAD,
    SERVING,
    /** Serves its last request. */
    RETIRING,
    /** Drops input: closing with unread bytes would reset the socket, and lose the answer. */
    LINGERING,
    CLOSED
  }

  private final Channel channel;
  private final IoLoop loop;
  private final PeerInfo peer;
  private final Service service;
  private final BufferBudget.Share share;
  private final Inbound inbound;
  private final Deadline deadline;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private CompletableFuture<Void> answered = Stages.done();
  private String date = "";
  private long dateSecond;
  private State state = State.HANDSHAKE;
  private @Nullable Encryption encryption;
  private @Nullable Exchange exchange;

  public Connection(Channel channel, IoLoop loop, PeerInfo peer, Service service) {
    this.channel = channel;
    this.loop = loop;
    this.peer = peer;
    this.service = service;
    share = service.budget().open(() -> loop.execute(this::evicted));
    inbound = new Inbound(channel, share, this::advance);
    deadline = new Deadline(loop, this::timedOut);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel.pipeline().addLast(inbound, new StrictDecoder(), new HttpResponseEncoder(), this);
    channel.closeFuture().addListener(closed -> loop.execute(this::closed));
  }

  private void evicted() {
    abort(BufferBudget.full());
    share.freed();
  }

  /** Begins to serve, after the TLS handshake if there is one. */
  public void open(@Nullable Encryption verified) {
    if (state == State.HANDSHAKE) {
      encryption = verified;
      awaitHead();
      advance();
    }
  }

  public PeerInfo peer() {
    return peer;
  }

  public Optional<Encryption> encryption() {
    return Optional.ofNullable(encryption);
  }

  public IoLoop loop() {
    return loop;
  }

  public BufferBudget budget() {
    return service.budget();
  }

  /** Completes when the socket is closed and the last request has cleaned up. */
  public CompletableFuture<Void> ended() {
    return ended;
  }

  /** The value of the header Date, formatted once a second. */
  String date() {
    long second = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    if (second != dateSecond) {
      dateSecond = second;
      date = DateFormatter.format(Date.from(Instant.ofEpochSecond(second)));
    }
    return date;
  }

  Channel channel() {
    return channel;
  }

  /** Has Netty write what waits, as if the socket had reported room. */
  void forceFlush() {
    if (channel instanceof SocketChannel socket) {
      NettyHost.forceFlush(socket);
    }
  }

  Inbound inbound() {
    return inbound;
  }

  BufferBudget.Share share() {
    return share;
  }

  private void move(State to) {
    if (to.compareTo(state) <= 0 && !(state == State.SERVING && to == State.IDLE)) {
      throw new IllegalStateException("a connection cannot go from " + state + " to " + to);
    }
    state = to;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (channel.isActive() && part instanceof HttpObject decoded) {
      inbound.decoded(decoded);
    } else {
      ReferenceCountUtil.release(part);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (failure instanceof IOException || failure instanceof DecoderException) {
      LOG.debug("The HTTP connection of {} failed: {}", peer.host(), failure.toString());
    } else {
      LOG.error("The HTTP connection of {} failed", peer.host(), failure);
    }
    cut();
  }

  private void advance() {
    switch (state) {
      case HANDSHAKE -> {}
      case IDLE, HEAD -> readHead();
      case SERVING, RETIRING -> {
        Objects.requireNonNull(exchange).body().fill();
        endIfAbandoned();
      }
      case LINGERING, CLOSED -> {
        inbound.clear();
        if (inbound.hasEnded()) {
          cut();
        }
      }
    }
  }

  void endIfAbandoned() {
    if (inbound.hasEnded() && isEndless()) {
      cut();
    }
  }

  private void awaitHead() {
    move(State.HEAD);
    deadline.set(Collections.min(List.of(HEAD_TIMEOUT, service.idleTimeout())));
  }

  private void readHead() {
    for (HttpObject part = inbound.peek(); part != null; part = inbound.peek()) {
      inbound.remove();
      if (part instanceof HttpRequest request) {
        serve(request);
        return;
      }
    }
    if (inbound.hasEnded()) {
      cut();
    } else if (state == State.IDLE && inbound.isWithinPart()) {
      awaitHead();
    }
  }

  private void serve(HttpRequest request) {
    Problem malformed = StrictDecoder.problemOf(request);
    move(malformed == null ? State.SERVING : State.RETIRING);
    Exchange started = new Exchange(this, request);
    exchange = started;
    CompletableFuture<Void> served =
        malformed == null
            ? Stages.attempt(() -> service.serve(started))
            : CompletableFuture.failedFuture(malformed);
    answered =
        served
            .handle((done, failure) -> started.end(failure == null ? null : Problem.of(failure)))
            .thenCompose(sent -> sent)
            .whenCompleteAsync((sent, failure) -> answered(failure), loop);
  }

  private void answered(@Nullable Throwable failure) {
    exchange = null;
    if (state == State.CLOSED) {
      ended.complete(null);
    } else if (failure != null) {
      LOG.debug(
          "A response to {} broke off: {}", peer.host(), Quoted.of(Problem.of(failure).detail()));
      move(State.LINGERING);
      cut();
    } else if (state == State.RETIRING) {
      linger();
    } else {
      move(State.IDLE);
      progressed();
      advance();
    }
  }

  private void linger() {
    move(State.LINGERING);
    deadline.set(LINGER);
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      ((SocketChannel) channel).shutdownOutput();
    } else {
      tls.closeOutbound();
    }
    advance();
  }

  /** The client has sent or taken bytes, or is asked to from now on. */
  void progressed() {
    if (state != State.CLOSED) {
      deadline.set(service.idleTimeout());
    }
  }

  private void timedOut() {
    if (exchange == null || exchange.response().isAwaited()) {
      cut();
    } else if (exchange.body().isAwaited()) {
      exchange.abort(new Problem(408, "the body has stalled (idle_timeout)"));
    }
  }

  void retire() {
    if (state == State.SERVING) {
      move(State.RETIRING);
    }
  }

  boolean isRetired() {
    return state != State.SERVING;
  }

  /** Whether it serves an event stream. */
  public boolean isEndless() {
    return exchange != null && exchange.isEndless();
  }

  /** Completes when the current request has its answer; at once for an event stream. */
  public CompletableFuture<Void> whenAnswered() {
    return isEndless() ? Stages.done() : answered;
  }

  /** Fails the current request, and closes. Completes when the request has its answer. */
  public CompletableFuture<Void> abort(Problem why) {
    if (exchange == null) {
      cut();
    } else {
      exchange.abort(why);
    }
    return answered;
  }

  /** Closes the socket, and gives {@link #ended}. */
  public CompletableFuture<Void> cut() {
    channel.close();
    return ended;
  }

  private void closed() {
    move(State.CLOSED);
    deadline.cancel();
    inbound.clear();
    share.close();
    if (exchange == null) {
      ended.complete(null);
    } else {
      exchange.abort(new Problem(400, "the client has gone"));
    }
  }
}
