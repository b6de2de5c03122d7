package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One connection, with a thread that reads and one that writes. Senders bound what they have in
 * flight. Thread: any.
 */
final class Connection {
  private static final byte[] LINE_END = {'\r', '\n'};
  private static final String DENIED = "Permissions Violation for Publish to \"";

  /** The largest message of a server, in base64. */
  private static final int MAX_MESSAGE = 96 << 20;

  /** The subscription that all requests share. */
  private static final String SHARED = "0";

  private final String side;
  private final Handshake handshake;
  private final ProtocolInput in;
  private final String prefix;
  private final BlockingQueue<List<ByteBuffer>> outbound = new LinkedBlockingQueue<>();
  private final Map<String, Inbox> inboxes = new ConcurrentHashMap<>();
  private final Pings pings = new Pings(System.nanoTime());
  private final AtomicLong ids = new AtomicLong();
  private final AtomicReference<@Nullable MigrationException> failure = new AtomicReference<>();

  /** A server sends the limit of the account in a second INFO. */
  private volatile JsonObject info;

  Connection(String side, Handshake handshake, String inboxPrefix) throws IOException {
    this.side = side;
    this.handshake = handshake;
    info = handshake.info();
    prefix = inboxPrefix + '.' + UUID.randomUUID().toString().replace("-", "");
    in = new ProtocolInput(handshake.socket().getInputStream(), this::onSilence);
  }

  /** Logs in, and starts the threads. */
  void start(ServerUrl server, Login login) throws IOException {
    JsonOut connect = new JsonOut().beginObject().name("name").value("natrium migrate");
    connect.name("verbose").value(false).name("pedantic").value(false).name("protocol").value(1);
    connect.name("headers").value(true).name("no_responders").value(true);
    login.write(server, info.text("nonce"), connect);
    OutputStream out = new BufferedOutputStream(handshake.socket().getOutputStream(), 64 << 10);
    exchange(out, "CONNECT " + connect.endObject().text());
    exchange(out, "SUB " + prefix + ".*.* " + SHARED);
    daemon("reader", this::read);
    daemon("writer", () -> write(out));
  }

  private void exchange(OutputStream out, String command) throws IOException {
    out.write((command + "\r\nPING\r\n").getBytes(UTF_8));
    out.flush();
    for (String line = in.line(); !line.equals("PONG"); line = in.line()) {
      take(line);
    }
  }

  private void daemon(String name, Runnable task) {
    Thread thread = new Thread(task, "natrium-migrate-" + side + '-' + name);
    thread.setDaemon(true);
    thread.start();
  }

  JsonObject info() {
    return info;
  }

  int maxPayload() {
    return (int) Math.min(MAX_MESSAGE, info.number("max_payload"));
  }

  boolean isOpen() {
    return failure.get() == null;
  }

  /** A delivery shows its stored subject, so its inbox needs a subscription of its own. */
  Inbox inbox(boolean isForDeliveries) {
    String id = Long.toString(ids.incrementAndGet());
    String subject = prefix + '.' + id + (isForDeliveries ? ".pull." : ".");
    Inbox inbox =
        new Inbox(
            this,
            side,
            subject,
            () -> {
              inboxes.remove(id);
              if (isForDeliveries) {
                send("UNSUB " + id);
              }
            });
    inboxes.put(id, inbox);
    if (isForDeliveries) {
      send("SUB " + subject + "0 " + id);
    }
    Optional.ofNullable(failure.get()).ifPresent(inbox::fail);
    return inbox;
  }

  private void send(String line) {
    outbound.add(List.of(ByteBuffer.wrap(line.getBytes(UTF_8))));
  }

  /** Takes the payload over, without a copy. */
  synchronized void publish(String subject, String replyTo, String headers, ByteBuffer payload) {
    int size = headers.length() + payload.remaining();
    if (size > maxPayload()) {
      throw new MigrationException(subject + " needs a max_payload of " + size + " at the " + side);
    }
    String sizes = headers.isEmpty() ? " " : " " + headers.length() + ' ';
    String line = (headers.isEmpty() ? "PUB " : "HPUB ") + subject + ' ' + replyTo + sizes + size;
    outbound.add(List.of(ByteBuffer.wrap((line + "\r\n" + headers).getBytes(UTF_8)), payload));
    if (pings.count(line.length() + size)) {
      var unused = ping();
    }
  }

  /**
   * Completes when the server has read all that was sent before, and all that it had sent by then
   * has arrived. Never completes if the connection is lost.
   */
  synchronized CompletableFuture<Void> ping() {
    CompletableFuture<Void> answered = pings.add(System.nanoTime());
    send("PING");
    return answered;
  }

  private void write(OutputStream out) {
    try {
      for (List<ByteBuffer> parts = outbound.take(); isOpen(); parts = outbound.take()) {
        for (ByteBuffer part : parts) {
          out.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        }
        out.write(LINE_END);
        if (outbound.isEmpty()) {
          out.flush();
        }
      }
    } catch (IOException | InterruptedException e) {
      close(String.valueOf(e.getMessage()));
    }
  }

  private void onSilence(int timeouts) throws IOException {
    if (timeouts * TimeUnit.MILLISECONDS.toNanos(Handshake.TIMEOUT_MILLIS) >= pings.patience()) {
      throw new IOException("the server does not answer");
    }
    var unused = ping();
  }

  private void read() {
    try {
      while (isOpen()) {
        take(in.line());
      }
    } catch (IOException | RuntimeException e) {
      close(String.valueOf(e.getMessage()));
    }
  }

  private void take(String line) throws IOException {
    if (line.startsWith("MSG ") || line.startsWith("HMSG ")) {
      deliver(line);
    } else if (line.equals("PING")) {
      send("PONG");
    } else if (line.equals("PONG")) {
      pings.onPong(System.nanoTime());
    } else if (line.startsWith("INFO ")) {
      info = JsonObject.read(line.substring("INFO ".length()));
    } else if (line.contains(DENIED)) {
      String error = new String(line.getBytes(ISO_8859_1), UTF_8);
      inboxes.values().forEach(inbox -> inbox.failIfDenied(error));
    } else if (line.startsWith("-ERR")) {
      throw new IOException(line.substring("-ERR".length()).replace("'", "").strip());
    }
  }

  private void deliver(String line) throws IOException {
    StringTokenizer words = new StringTokenizer(line, " ");
    boolean hasHeaders = words.nextToken().equals("HMSG");
    String subject = words.nextToken();
    String id = words.nextToken();
    String replyTo = words.countTokens() > (hasHeaders ? 2 : 1) ? words.nextToken() : "";
    int headers = hasHeaders ? Integer.parseInt(words.nextToken()) : 0;
    int size = Integer.parseInt(words.nextToken());
    if (headers < 0 || headers > size || size > MAX_MESSAGE) {
      throw new IOException("the server has sent a message with a wrong size");
    }
    Reply reply = new Reply(subject, replyTo, in.payload(size), headers);
    if (id.equals(SHARED)) {
      int tag = subject.lastIndexOf('.');
      id = subject.substring(subject.lastIndexOf('.', tag - 1) + 1, tag);
    }
    Inbox inbox = inboxes.get(id);
    if (inbox != null) {
      inbox.add(reply);
    }
  }

  /** Ends both threads, and every wait. */
  void close(String reason) {
    MigrationException lost =
        new UnavailableException("lost the connection to the " + side + ": " + reason);
    if (failure.compareAndSet(null, lost)) {
      outbound.add(List.of());
      try {
        handshake.plain().close();
      } catch (IOException e) {
        lost.addSuppressed(e);
      }
      inboxes.values().forEach(inbox -> inbox.fail(lost));
    }
  }
}
