package io.natrium.bench.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * A client that connects, signs in and waits for its first PONG, with the patience of the official
 * clients. Each has a TLS context of its own, so none resumes the session of another.
 */
public final class Newcomer {

  private static final int MOST_LINE = 64 << 10;

  private final NatsUrl url;
  private final int patienceMillis;
  private final SSLContext tls;

  /**
   * Prepares a client.
   *
   * @param patienceMillis how long it waits for each answer
   */
  public Newcomer(NatsUrl url, int patienceMillis) {
    this(url, patienceMillis, null);
  }

  /** Prepares a client that shows a certificate, unless the keys are null. */
  public Newcomer(NatsUrl url, int patienceMillis, KeyManager[] keys) {
    this.url = url;
    this.patienceMillis = patienceMillis;
    this.tls = url.isTls() ? TlsLink.trusting(keys) : null;
  }

  /**
   * Signs in and leaves. Blocks.
   *
   * @throws IOException if the server does not let it in, or not in time
   */
  public void visit() throws IOException {
    try (Socket plain = new Socket()) {
      plain.setTcpNoDelay(true);
      plain.setSoTimeout(patienceMillis);
      plain.connect(url.address(), patienceMillis);
      expect(plain, "INFO");
      if (tls == null) {
        signIn(plain);
        return;
      }
      String host = url.address().getHostString();
      try (Socket secure =
          tls.getSocketFactory().createSocket(plain, host, url.address().getPort(), true)) {
        signIn(secure);
      }
    }
  }

  private void signIn(Socket socket) throws IOException {
    socket.getOutputStream().write(url.connectLines().getBytes(US_ASCII));
    expect(socket, "PONG");
  }

  /** Reads one line, byte by byte: what follows INFO belongs to the TLS handshake. */
  private static void expect(Socket socket, String verb) throws IOException {
    InputStream in = socket.getInputStream();
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.length() > MOST_LINE) {
        throw new EOFException(verb + " expected, the server sent: " + line);
      }
      line.append((char) next);
    }
    if (line.indexOf(verb) != 0) {
      throw new FramingException(verb + " expected, not " + line);
    }
  }
}
