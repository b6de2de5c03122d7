package io.natrium.http.wire;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The body of one request, read piece by piece. Owner: the connection's loop. */
public final class RequestBody {
  /** A body that grows by less than this within the idle timeout has stalled. */
  private static final int PROGRESS = 1 << 10;

  /**
   * The unread body of a refused request is skipped up to this size, which keeps the connection.
   */
  private static final int MAX_SKIPPED = 64 << 10;

  private static final byte[] EMPTY = {};

  private enum State {
    /** The client waits for 100 Continue. */
    WITHHELD,
    ARRIVING,
    COMPLETE,
    BROKEN
  }

  private final Connection connection;
  private final Exchange exchange;
  private final long length;
  private State state;
  private @Nullable CompletableFuture<byte[]> reading;
  private byte[] piece = EMPTY;
  private int filled;
  private int wanted;

  RequestBody(Connection connection, Exchange exchange, HttpRequest request) {
    this.connection = connection;
    this.exchange = exchange;
    length =
        request.decoderResult().isFailure() || HttpUtil.isTransferEncodingChunked(request)
            ? -1
            : HttpUtil.getContentLength(request, 0L);
    state = HttpUtil.is100ContinueExpected(request) ? State.WITHHELD : State.ARRIVING;
  }

  /** The whole body; fails with 413 if it is longer than the max. */
  public CompletableFuture<byte[]> readAll(int max) {
    checkSize(length, max);
    return read(Math.min(max, Integer.MAX_VALUE - 1) + 1)
        .thenApply(
            all -> {
              checkSize(all.length, max);
              return all;
            });
  }

  private static void checkSize(long size, int max) {
    if (size > max) {
      throw new Problem(413, "the body exceeds the max payload of " + max + " bytes");
    }
  }

  /**
   * The next bytes; fewer than asked for only at the end. They count as {@linkplain Exchange#hold
   * held}.
   */
  public CompletableFuture<byte[]> read(int size) {
    exchange.checkNotAborted();
    if (state == State.WITHHELD) {
      state = State.ARRIVING;
      connection
          .channel()
          .writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    reading = result;
    wanted = size;
    connection.progressed();
    fill();
    return result;
  }

  /** Takes what has arrived, if a read waits for it. */
  void fill() {
    CompletableFuture<byte[]> result = reading;
    if (result == null) {
      return;
    }
    Inbound inbound = connection.inbound();
    while (state == State.ARRIVING && filled < wanted) {
      HttpContent part = (HttpContent) inbound.peek();
      if (part == null && !inbound.hasEnded()) {
        return;
      }
      if (part == null || part.decoderResult().isFailure()) {
        exchange.abort(new Problem(400, "the body is incomplete, or its chunks are malformed"));
        return;
      }
      append(part.content());
      if (!part.content().isReadable()) {
        state = part instanceof LastHttpContent ? State.COMPLETE : state;
        inbound.remove();
      }
    }
    resize(filled);
    byte[] whole = piece;
    piece = EMPTY;
    filled = 0;
    reading = null;
    result.complete(whole);
  }

  private void append(ByteBuf bytes) {
    int end = filled + Math.min(bytes.readableBytes(), wanted - filled);
    if (end > piece.length) { // grows with what arrives, not with what is announced
      resize(
          (int)
              Math.min(
                  length < 0 ? wanted : Math.min(wanted, length),
                  Math.max(end, 4L * piece.length)));
    }
    bytes.readBytes(piece, filled, end - filled);
    if (end / PROGRESS > filled / PROGRESS) {
      connection.progressed();
    }
    filled = end;
  }

  private void resize(int size) {
    if (size != piece.length) {
      exchange.hold(size - piece.length);
      piece = Arrays.copyOf(piece, size);
    }
  }

  boolean isAwaited() {
    return reading != null;
  }

  /** Whether the next request can be reached without much reading. */
  boolean isSkippable() {
    return state == State.COMPLETE
        || (state == State.ARRIVING && length >= 0 && length <= MAX_SKIPPED);
  }

  void fail(Problem problem) {
    CompletableFuture<byte[]> result = reading;
    state = State.BROKEN;
    reading = null;
    piece = EMPTY;
    if (result != null) {
      result.completeExceptionally(problem);
    }
  }
}
