package io.natrium.shared.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One request and its response. Owner: a thread that may block; any other may {@link #abort}. */
public final class Exchange implements AutoCloseable {
  /** The status of success. */
  public static final int OK = HttpURLConnection.HTTP_OK;

  private static final int PIECE = 64 << 10;

  /** Follows a transfer, and may end it by throwing. */
  public interface Progress {
    /** Called before each write with the size that the upload then reaches, and after the last. */
    default void sending(int total) throws IOException {}

    /** Called once the status has arrived, and before each read of the body. */
    default void receiving() throws IOException {}
  }

  private final WebClient client;
  private final WebRequest request;
  private Progress progress = new Progress() {};
  private String proxyNote = "";
  private int status;
  private volatile @Nullable HttpURLConnection connection;
  private volatile boolean isAborted;

  Exchange(WebClient client, WebRequest request) {
    this.client = client;
    this.request = request;
  }

  /** Sends the request, and returns the status of the response. */
  public int send() throws IOException {
    sendOnce();
    while (request.redirect(status, header("Location"))) {
      disconnect();
      sendOnce();
    }
    return status;
  }

  /** Sends the request, and reports the progress of both bodies. */
  public int send(Progress listener) throws IOException {
    progress = listener;
    return send();
  }

  private void sendOnce() throws IOException {
    Route route = client.route(request.url());
    proxyNote = route.note();
    requireAlive();
    HttpURLConnection http = client.connect(request, route, opened -> connection = opened);
    requireAlive();
    byte[] body = request.content();
    try {
      if (body != null) {
        upload(http, body);
      }
      status = http.getResponseCode();
    } catch (HttpRetryException unauthorized) { // a streamed request cannot answer a challenge
      status = unauthorized.responseCode();
    }
    if (!(route instanceof Route.Via)) {
      proxyNote = "";
    }
    progress.receiving();
  }

  private void upload(HttpURLConnection http, byte[] body) throws IOException {
    try (OutputStream out = http.getOutputStream()) {
      for (int at = 0; at < body.length; at += PIECE) {
        int piece = Math.min(PIECE, body.length - at);
        progress.sending(at + piece);
        out.write(body, at, piece);
      }
    }
    progress.sending(body.length);
  }

  private void requireAlive() throws IOException {
    if (isAborted) {
      throw new HttpException("the request is aborted");
    }
    request.requireMillisLeft();
  }

  /**
   * What to append to the message of a failure: that a proxy was used, or that a proxy variable is
   * set and was not. It is empty or starts with a space, and has no address or credential.
   */
  public String proxyNote() {
    return proxyNote;
  }

  private HttpURLConnection response() {
    return Objects.requireNonNull(connection, "the request is not sent");
  }

  /** The status with its reason phrase, such as {@code 404 Not Found}. */
  public String statusText() throws IOException {
    return (status + " " + Objects.requireNonNullElse(response().getResponseMessage(), "")).strip();
  }

  /** A header of the response; empty if it is absent. */
  public String header(String name) {
    return Objects.requireNonNullElse(response().getHeaderField(name), "");
  }

  /** Reads the whole body, which must be complete and have at most {@code max} bytes. */
  public byte[] body(long max) throws IOException {
    try (InputStream in = bodyStream()) {
      if (in == null) {
        return new byte[0];
      }
      long announced = response().getContentLengthLong();
      byte[] content;
      if (announced < 0) {
        content = in.readNBytes((int) Math.min(max + 1, Integer.MAX_VALUE));
      } else {
        content = new byte[announced > max ? 0 : (int) announced];
        if (in.readNBytes(content, 0, content.length) < content.length) {
          throw new HttpException("the response is cut off");
        }
      }
      if (Math.max(announced, content.length) > max) {
        throw new HttpException.TooLong(max);
      }
      return content;
    }
  }

  /** Reads up to {@code max} bytes of the body, and drops the rest. */
  public byte[] bodyPrefix(int max) throws IOException {
    try (InputStream in = bodyStream()) {
      return in == null ? new byte[0] : in.readNBytes(max);
    }
  }

  private @Nullable InputStream bodyStream() throws IOException {
    InputStream body =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? response().getInputStream()
            : response().getErrorStream();
    if (body == null) {
      return null;
    }
    return new FilterInputStream(body) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        progress.receiving();
        requireAlive();
        return super.read(into, offset, length);
      }

      @Override
      public void close() throws IOException {
        Exchange.this.close(); // first, or the JDK keeps a connection that the server is closing
        super.close();
      }
    };
  }

  /**
   * Closes the connection and fails the exchange. Waits for a read of the body that is under way.
   */
  public void abort() {
    isAborted = true;
    disconnect();
  }

  /** The JDK fails if two threads disconnect at once. */
  private synchronized void disconnect() {
    HttpURLConnection http = connection;
    if (http != null) {
      http.disconnect();
    }
  }

  /** Closes the connection unless the request keeps it alive. */
  @Override
  public void close() {
    if (!request.isKeptAlive()) {
      disconnect();
    }
  }
}
