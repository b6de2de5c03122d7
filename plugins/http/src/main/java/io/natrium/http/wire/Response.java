package io.natrium.http.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The one answer to a request: whole, or streamed as fast as the client reads. Owner: the
 * connection's loop.
 */
public final class Response {
  /** Netty copies what it is given to direct memory, so it gets one slice at a time. */
  public static final int SLICE = 64 << 10;

  /** Whatever a body contains, no browser runs it or lends it to another page. */
  private static final Map<AsciiString, AsciiString> SAFEGUARDS =
      Map.of(
          AsciiString.of("x-content-type-options"),
          AsciiString.of("nosniff"),
          HttpHeaderNames.CONTENT_SECURITY_POLICY,
          AsciiString.of("default-src 'none'; sandbox"),
          AsciiString.of("cross-origin-resource-policy"),
          AsciiString.of("same-origin"));

  private enum State {
    NEW,
    STREAMING,
    SENT
  }

  private final Connection connection;
  private final Exchange exchange;
  private final HttpRequest request;
  private final HttpHeaders headers = new DefaultHttpHeaders();
  private State state = State.NEW;
  private CompletableFuture<Void> written = Stages.done();

  Response(Connection connection, Exchange exchange, HttpRequest request) {
    this.connection = connection;
    this.exchange = exchange;
    this.request = request;
    headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
    SAFEGUARDS.forEach(headers::set);
  }

  /** The headers, which may change until the response begins. */
  public HttpHeaders headers() {
    return headers;
  }

  public boolean hasBegun() {
    return state != State.NEW;
  }

  /** Answers with a status that has no body. */
  public CompletableFuture<Void> send(int status) {
    return sendWhole(status, Unpooled.EMPTY_BUFFER);
  }

  public CompletableFuture<Void> send(int status, JsonOut json) {
    return send(status, "application/json", line(json));
  }

  public CompletableFuture<Void> send(int status, String contentType, byte[] body) {
    exchange.hold(body.length); // until the exchange ends
    return send(status, contentType, Unpooled.wrappedBuffer(body));
  }

  /** Answers with bytes that the caller has counted, if they are more than a {@link #SLICE}. */
  public CompletableFuture<Void> send(int status, String contentType, ByteBuf body) {
    if (body.readableBytes() > SLICE && !isHead()) {
      begin(status, contentType, body.readableBytes());
      return write(body);
    }
    headers
        .set(HttpHeaderNames.CONTENT_TYPE, contentType)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    return sendWhole(status, isHead() ? Unpooled.EMPTY_BUFFER : body);
  }

  /** A view of the payload of a message that nobody changes. */
  public static ByteBuf payloadOf(Message message) {
    return Unpooled.wrappedBuffer(
        message.buffer(), message.payloadOffset(), message.payloadLength());
  }

  private static byte[] line(JsonOut json) {
    return (json.text() + '\n').getBytes(UTF_8);
  }

  private CompletableFuture<Void> sendWhole(int status, ByteBuf body) {
    move(State.NEW, State.SENT);
    completeHeaders(true);
    return flush(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            body,
            headers,
            EmptyHttpHeaders.INSTANCE),
        body.readableBytes());
  }

  /**
   * Begins a streamed body, which ends when the request's stage completes. The length is -1 if
   * unknown.
   */
  public void begin(int status, String contentType, long length) {
    headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
    if (length >= 0) {
      headers.set(HttpHeaderNames.CONTENT_LENGTH, length);
    } else if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    move(State.NEW, State.STREAMING);
    completeHeaders(length >= 0);
    connection
        .channel()
        .write(
            new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), headers));
  }

  private void completeHeaders(boolean hasLength) {
    headers.set(HttpHeaderNames.DATE, connection.date());

    if (!hasLength || !HttpUtil.isKeepAlive(request) || !exchange.body().isSkippable()) {
      connection.retire();
    }
    if (connection.isRetired()) {
      headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    } else if (!request.protocolVersion().isKeepAliveDefault()) {
      headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
    }
  }

  /** Sends more of a streamed body; completes when the socket has taken it. */
  public CompletableFuture<Void> write(byte[] bytes) {
    exchange.hold(bytes.length);
    return write(Unpooled.wrappedBuffer(bytes)).thenRun(() -> exchange.hold(-bytes.length));
  }

  /** Likewise for bytes on the heap that the caller has counted. */
  public CompletableFuture<Void> write(ByteBuf rest) {
    move(State.STREAMING, State.STREAMING);
    return Stages.repeat(
        exchange.loop(),
        () -> {
          int size = Math.min(SLICE, rest.readableBytes());
          return flush(new DefaultHttpContent(rest.readRetainedSlice(size)), size)
              .thenApply(sent -> rest.isReadable());
        });
  }

  private CompletableFuture<Void> flush(HttpObject part, int size) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    written = result;
    connection.progressed();
    exchange.reservation().progressed();
    exchange.hold(size);
    connection
        .channel()
        .writeAndFlush(part)
        .addListener(
            sent -> {
              exchange.hold(-size);
              if (sent.isSuccess()) {
                result.complete(null);
              } else {
                result.completeExceptionally(
                    new Problem(400, "the response was not sent: " + sent.cause()));
              }
            });
    return result;
  }

  public boolean isHead() {
    return request.method().equals(HttpMethod.HEAD);
  }

  boolean isAwaited() {
    return !written.isDone();
  }

  /**
   * Whether the socket has no room for the last write. Linux reports room only when a third of the
   * buffer is free, which takes a slow link so long that its client would seem to take nothing.
   */
  boolean isStalled() {
    CompletableFuture<Void> last = written;
    if (!last.isDone()) {
      connection.forceFlush();
    }
    return !last.isDone();
  }

  /**
   * Ends the response. Fails if the connection has to be cut, so that the client sees that the body
   * is incomplete.
   */
  CompletableFuture<Void> end(@Nullable Problem problem) {
    if (state == State.NEW) {
      return refuse(
          problem != null
              ? problem
              : Problem.of(new IllegalStateException("the route did not answer")));
    }
    if (problem != null) {
      return CompletableFuture.failedFuture(problem);
    }
    if (state == State.STREAMING) {
      move(State.STREAMING, State.SENT);
      return flush(LastHttpContent.EMPTY_LAST_CONTENT, 0);
    }
    return written;
  }

  private CompletableFuture<Void> refuse(Problem problem) {
    if (problem.status() == 401 && !headers.contains(HttpHeaderNames.WWW_AUTHENTICATE)) {
      headers.add(
          HttpHeaderNames.WWW_AUTHENTICATE,
          List.of("Basic realm=\"nats\", charset=\"UTF-8\"", "Bearer realm=\"nats\""));
    } else if (problem.status() == 429 || problem.status() == 503) {
      headers.setInt(HttpHeaderNames.RETRY_AFTER, 1);
    }
    return send(problem.status(), "application/problem+json", line(problem.json()))
        .thenCompose(sent -> end(null));
  }

  private void move(State from, State to) {
    if (state != from) {
      throw new IllegalStateException("the response is " + state + ", not " + from);
    }
    state = to;
  }
}
