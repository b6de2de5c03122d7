package io.natrium.leafnode.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends one HTTP request, reads the head of the answer, and then opens another handler on the same
 * channel. Owned by the loop of the channel.
 */
public abstract class HttpTunnel implements StreamHandler, Outbound {

  private static final int LONGEST_HEAD = 1 << 14;
  private static final String END_OF_HEAD = "\r\n\r\n";

  /**
   * What every tunnel needs.
   *
   * @param tls for a handshake before the request, empty for none
   * @param timeout time for the answer
   * @param inner speaks through the tunnel
   * @param failure told why, if the channel closes before {@code inner} is opened
   */
  public record Way(
      Optional<TlsOptions> tls, Duration timeout, StreamHandler inner, Consumer<String> failure) {}

  private final Way way;
  private final StringBuilder head = new StringBuilder();
  private StreamChannel channel;
  private ByteBuffer request = ByteBuffer.allocate(0);
  private Registration timer = () -> {};
  private String problem;
  private volatile boolean open;

  HttpTunnel(Way way) {
    this.way = way;
  }

  /** The request line and the headers, each with its line end. */
  abstract String request();

  /**
   * Takes the head of the answer.
   *
   * @param status the code and its text
   * @param headers by their names in lower case
   * @throws IOException if the answer opens no tunnel
   */
  abstract void answered(String status, Map<String, String> headers) throws IOException;

  /** Takes bytes that came through the open tunnel. */
  void receive(byte[] buffer, int offset, int length) {
    way.inner().onBytes(buffer, offset, length);
  }

  /** The bytes to send through the open tunnel. */
  Outbound sending() {
    return way.inner().outbound();
  }

  final StreamChannel channel() {
    return channel;
  }

  @Override
  public final void onOpen(StreamChannel opened) {
    channel = opened;
    if (way.tls().isEmpty()) {
      ask();
      return;
    }
    channel
        .startTls(way.tls().get(), true, new byte[0])
        .whenComplete(
            (agreed, failure) -> {
              if (failure == null) {
                ask();
              } else {
                problem = "TLS handshake failed: " + failure.getMessage();
              }
            });
  }

  private void ask() {
    request = ByteBuffer.wrap((request() + "\r\n").getBytes(UTF_8));
    timer =
        channel
            .loop()
            .schedule(
                () -> fail("no answer to the HTTP request in time"),
                way.timeout().toNanos(),
                TimeUnit.NANOSECONDS);
    channel.requestFlush();
  }

  @Override
  public final void onBytes(byte[] buffer, int offset, int length) {
    int at = offset;
    while (!open && problem == null && at < offset + length) {
      head.append((char) (buffer[at++] & 0xff));
      if (head.indexOf(END_OF_HEAD, head.length() - END_OF_HEAD.length()) >= 0) {
        endHead();
      } else if (head.length() > LONGEST_HEAD) {
        fail("the answer to the HTTP request is too long");
      }
    }
    if (open && at < offset + length) {
      receive(buffer, at, offset + length - at);
    }
  }

  private void endHead() {
    List<String> lines = head.toString().lines().toList();
    Map<String, String> headers = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        headers.put(
            line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
      }
    }
    try {
      answered(lines.get(0).substring(lines.get(0).indexOf(' ') + 1), headers);
    } catch (IOException refused) {
      fail(refused.getMessage());
      return;
    }
    timer.close();
    open = true;
    way.inner().onOpen(channel);
  }

  private void fail(String why) {
    problem = why;
    channel.close(false);
  }

  @Override
  public final Outbound outbound() {
    return this;
  }

  @Override
  public final int gather(ByteBuffer[] into) {
    return open ? sending().gather(into) : offer(request, into);
  }

  /** Gathers what remains of one buffer. */
  static int offer(ByteBuffer bytes, ByteBuffer[] into) {
    int count = bytes.hasRemaining() ? 1 : 0;
    into[0] = count == 0 ? null : bytes.slice();
    if (count < into.length) {
      into[count] = null;
    }
    return count;
  }

  @Override
  public final void written(long bytes) {
    if (open) {
      sending().written(bytes);
    } else {
      request.position(request.position() + (int) bytes);
    }
  }

  @Override
  public final long pending() {
    return open ? sending().pending() : request.remaining();
  }

  @Override
  public void onClosed(CloseCause cause) {
    timer.close();
    if (open) {
      way.inner().onClosed(cause);
    } else {
      way.failure()
          .accept(problem == null ? "closed without an answer to the HTTP request" : problem);
    }
  }
}
