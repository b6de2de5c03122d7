package io.natrium.http.wire;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Netty's decoder with our bounds. It refuses framing that a proxy could read in another way.
 * Owner: the connection's loop.
 */
final class StrictDecoder extends HttpRequestDecoder {
  /** With room for an OIDC token of 32 KiB, in a header or in the query. */
  private static final int MAX_LINE_OR_HEADERS = 40 << 10;

  private static final int MAX_HEADERS = 128;

  private int headers;

  StrictDecoder() {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_OR_HEADERS)
            .setMaxHeaderSize(MAX_LINE_OR_HEADERS));
  }

  @Override
  protected HttpMessage createMessage(String[] requestLine) throws Exception {
    headers = 0;
    return super.createMessage(requestLine);
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++headers > MAX_HEADERS) {
      throw new TooLongHttpHeaderException("more than " + MAX_HEADERS + " headers");
    }
    return super.splitHeaderName(line, start, length);
  }

  @Override
  protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
    throw new IllegalArgumentException("both Content-Length and Transfer-Encoding");
  }

  /** Why nothing more can be read after a request's head; null if it is well-formed. */
  static @Nullable Problem problemOf(HttpRequest request) {
    Throwable cause = request.decoderResult().cause();
    if (cause != null) {
      int status =
          cause instanceof TooLongHttpLineException
              ? 414
              : cause instanceof TooLongHttpHeaderException ? 431 : 400;
      return new Problem(status, "malformed request: " + cause.getMessage());
    }
    boolean isOld = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (!isOld && !request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      return new Problem(400, "use HTTP/1.1");
    }
    int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
    if (hosts > 1 || (hosts == 0 && !isOld)) {
      return new Problem(400, "a request has one Host header");
    }
    List<String> codings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (!codings.isEmpty()
        && (isOld || codings.size() > 1 || !codings.get(0).equalsIgnoreCase("chunked"))) {
      return new Problem(400, "the only Transfer-Encoding is chunked, in HTTP/1.1");
    }
    return null;
  }
}
