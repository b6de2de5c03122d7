package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Ties a connection of the dashboard to its {@linkplain KeptLogins kept login}. The page names a
 * random ticket in its WebSocket subprotocol, which unlike a URL stays out of access logs. With
 * {@code keep.TICKET}, its CONNECT is remembered once the server has admitted it. With {@code
 * resume.TICKET}, that CONNECT is put before its first frame.
 *
 * <p>The login survives only if the page goes away. A normal closure is a sign-out, and a close by
 * the server, as for a revoked or kicked user, ends it too. Owned by the loop of its channel.
 */
final class LoginKeeper extends ChannelDuplexHandler {

  static final Pattern SUBPROTOCOL = Pattern.compile("(?:keep|resume)\\.[0-9a-f]{64}");

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_BYTES = 11;
  private static final int MAX_CONNECT = 16 * 1024;

  /** The server answers the PING behind a CONNECT only after it has admitted the client. */
  private static final String ADMITTED = "PONG\r\n";

  /** RECORDING, PROVING, PASSING for a new login; REPLAYING, PASSING for a resumed one. */
  private enum State {
    RECORDING,
    PROVING,
    REPLAYING,
    PASSING;

    State to(State next) {
      boolean isLegal = next == PASSING || (this == RECORDING && next == PROVING);
      if (!isLegal) {
        throw new IllegalStateException("A login cannot go from " + this + " to " + next);
      }
      return next;
    }
  }

  private final KeptLogins logins;
  private final String ticket;
  private final String nonce;
  private StringBuilder connect;
  private State state;
  private int matched; // characters of ADMITTED

  private LoginKeeper(KeptLogins logins, String ticket, KeptLogins.Proof proof, State state) {
    this.logins = logins;
    this.ticket = ticket;
    this.nonce = proof.nonce();
    this.connect = new StringBuilder(proof.connect());
    this.state = state;
  }

  /** The handler for a {@link #SUBPROTOCOL}; empty if that resumes a login that has ended. */
  static Optional<LoginKeeper> of(KeptLogins logins, String subprotocol, Channel page) {
    String ticket = subprotocol.substring(subprotocol.indexOf('.') + 1);
    if (subprotocol.startsWith("resume")) {
      return logins
          .resume(ticket, page)
          .map(proof -> new LoginKeeper(logins, ticket, proof, State.REPLAYING));
    }
    byte[] random = new byte[NONCE_BYTES];
    RANDOM.nextBytes(random);
    String nonce = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    return Optional.of(
        new LoginKeeper(logins, ticket, new KeptLogins.Proof(nonce, ""), State.RECORDING));
  }

  /** The challenge for this connection. */
  String nonce() {
    return nonce;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.channel().closeFuture().addListener(closed -> end(context));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    if (frame instanceof CloseWebSocketFrame close) {
      if (close.statusCode() == WebSocketCloseStatus.NORMAL_CLOSURE.code()) {
        end(context);
      } else {
        leave(context);
      }
    } else if (frame instanceof BinaryWebSocketFrame
        || frame instanceof ContinuationWebSocketFrame) {
      if (state == State.REPLAYING) {
        ByteBuf line = Unpooled.copiedBuffer(connect, ISO_8859_1);
        pass();
        context.fireChannelRead(new BinaryWebSocketFrame(line));
      }
      record(((WebSocketFrame) frame).content());
    }
    context.fireChannelRead(frame);
  }

  private void record(ByteBuf bytes) {
    for (int i = bytes.readerIndex(); state == State.RECORDING && i < bytes.writerIndex(); i++) {
      char next = (char) bytes.getUnsignedByte(i);
      connect.append(next);
      if (next == '\n' && connect.indexOf("CONNECT ") == 0) {
        state = state.to(State.PROVING);
      } else if (next == '\n' || connect.length() == MAX_CONNECT) {
        pass();
      }
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
    if (frame instanceof CloseWebSocketFrame) {
      end(context); // before the page's reply could pass for its leaving
    } else if (state == State.PROVING
        && frame instanceof BinaryWebSocketFrame binary
        && admits(binary.content())) {
      logins.keep(ticket, new KeptLogins.Proof(nonce, connect.toString()), context.channel());
      pass();
    }
    context.write(frame, promise);
  }

  private boolean admits(ByteBuf bytes) {
    for (int i = bytes.readerIndex(); matched < ADMITTED.length() && i < bytes.writerIndex(); i++) {
      matched = bytes.getByte(i) == ADMITTED.charAt(matched) ? matched + 1 : 0;
    }
    return matched == ADMITTED.length();
  }

  /** Not every browser sends a close frame when it unloads a page. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      leave(context);
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    if (thrown instanceof IOException) {
      leave(context);
    }
    context.fireExceptionCaught(thrown);
  }

  private void leave(ChannelHandlerContext context) {
    pass();
    logins.leave(ticket, context.channel());
  }

  /** Has no effect after {@link #leave}. */
  private void end(ChannelHandlerContext context) {
    pass();
    logins.end(ticket, context.channel());
  }

  private void pass() {
    state = state.to(State.PASSING);
    connect = new StringBuilder(0);
  }
}
