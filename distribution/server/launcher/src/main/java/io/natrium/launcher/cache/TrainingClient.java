package io.natrium.launcher.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** A client of the server of a training. Every method blocks. Thread: the main thread. */
final class TrainingClient implements AutoCloseable {

  private static final int PATIENCE_MILLIS = 60_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int STORED_BATCH = 100;
  private static final String BATCH =
      "PUB training.a 5\r\nhello\r\nHPUB training.b reply 12 17\r\nNATS/1.0\r\n\r\nhello\r\n"
              .repeat(250)
          + "PING";

  private Socket socket;
  private BufferedReader in;
  private int requests;

  TrainingClient(String url) throws IOException {
    socket = open(url);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
  }

  static Socket open(String url) throws IOException {
    URI address = URI.create(url);
    Socket opened = new Socket(address.getHost(), address.getPort());
    opened.setSoTimeout(PATIENCE_MILLIS);
    opened.setTcpNoDelay(true);
    return opened;
  }

  /** Reads INFO, and goes on with TLS. */
  void startTls(SSLContext context) throws IOException {
    await("INFO ");
    socket = context.getSocketFactory().createSocket(socket, "localhost", socket.getPort(), true);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
  }

  /**
   * Authenticates as the user of {@code sample.conf}, subscribes, publishes a message and so many
   * batches, and unsubscribes.
   */
  void exchangeMessages(int batches) throws IOException {
    send(
        "CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,"
            + "\"user\":\"app\",\"pass\":\"secret\"}");
    flush();
    send("SUB training.* 1\r\nSUB training.> workers 2\r\nSUB _INBOX.* 3");
    send("PUB training.a 5\r\nhello");
    for (int i = 0; i < batches; i++) {
      send(BATCH);
      await("PONG");
    }
    send("UNSUB 1\r\nUNSUB 2");
    flush();
  }

  /** Subscribes to so many subjects of their own, and to the messages of other clients. */
  void subscribe(int count) throws IOException {
    StringBuilder lines = new StringBuilder("SUB training.a 1\r\nSUB training.b workers 2");
    for (int i = 0; i < count; i++) {
      lines.append("\r\nSUB subject.").append(i).append(" s").append(i);
    }
    send(lines.toString());
    flush();
  }

  void publish(String subject, String payload) throws IOException {
    send("PUB " + subject + " " + payload.length() + "\r\n" + payload);
  }

  /** Sends a request after {@link #exchangeMessages}, and waits for any reply. */
  void request(String subject, String payload) throws IOException {
    send("PUB " + subject + " _INBOX." + ++requests + " " + payload.length() + "\r\n" + payload);
    await("MSG ");
  }

  /** Repeats a request until a reply has a text. It may go unanswered during an election. */
  void requestUntil(String subject, String payload, String text) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    while (System.nanoTime() - deadline < 0) {
      send("PUB " + subject + " _INBOX.until " + payload.length() + "\r\n" + payload);
      LockSupport.parkNanos(PAUSE_NANOS);
      send("PING");
      if (await("PONG", text)) {
        return;
      }
    }
    throw new SocketTimeoutException("no reply on " + subject + " has " + text);
  }

  /** Sends so many requests together, and waits for the reply to the last one. */
  void requestMany(String subject, String payload, int count) throws IOException {
    String rest = payload.length() + "\r\n" + payload;
    String last = "_INBOX." + ++requests;
    send(
        ("PUB " + subject + " _INBOX.many " + rest + "\r\n").repeat(count - 1)
            + ("PUB " + subject + " " + last + " " + rest));
    await("MSG " + last + " ");
  }

  /** Sends a request with one header likewise. */
  void request(String subject, String header, String payload) throws IOException {
    String headers = "NATS/1.0\r\n" + header + "\r\n\r\n";
    String sizes = headers.length() + " " + (headers.length() + payload.length());
    send("HPUB " + subject + " _INBOX." + ++requests + " " + sizes + "\r\n" + headers + payload);
    await("MSG ");
  }

  /**
   * Publishes to a stream without waiting for each message: singly on new subjects, in a fast
   * batch, in an atomic one.
   */
  void publishBatches(String subject) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 1; i <= STORED_BATCH; i++) {
      boolean isLast = i == STORED_BATCH;
      int operation = i == 1 ? 0 : isLast ? 2 : 1;
      String headers = "NATS/1.0\r\nNats-Batch-Id: a\r\nNats-Batch-Sequence: " + i;
      headers += isLast ? "\r\nNats-Batch-Commit: 1\r\n\r\n" : "\r\n\r\n";
      lines.append("PUB " + subject + "." + ++requests + " _INBOX." + requests + " 5\r\nhello\r\n");
      lines.append(
          "PUB " + subject + " _INBOX.f.10.fail." + i + "." + operation + ".$FI 5\r\nhello\r\n");
      lines.append(
          "HPUB "
              + subject
              + " "
              + headers.length()
              + " "
              + headers.length()
              + "\r\n"
              + headers
              + "\r\n");
    }
    send(lines + "PUB " + subject + " _INBOX.last 0\r\n");
    await("MSG _INBOX.last");
  }

  /** Publishes until a message has reached a client of another server. */
  void reach(TrainingClient other) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    while (!other.in.ready() && System.nanoTime() - deadline < 0) {
      send("PUB _INBOX.far 5\r\nhello");
      flush();
    }
  }

  private void flush() throws IOException {
    send("PING");
    await("PONG");
  }

  private void send(String lines) throws IOException {
    socket.getOutputStream().write((lines + "\r\n").getBytes(ISO_8859_1));
  }

  private void await(String verb) throws IOException {
    await(verb, verb);
  }

  /** Reads up to a line with a verb; gives whether one of the lines had a text. */
  private boolean await(String verb, String text) throws IOException {
    boolean hasText = false;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      hasText |= line.contains(text);
      if (line.contains(verb)) {
        return hasText;
      }
    }
    throw new EOFException("the server closed the connection before " + verb);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
