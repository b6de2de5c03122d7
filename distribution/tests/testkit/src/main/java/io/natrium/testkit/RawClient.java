package io.natrium.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * A client that writes the bytes it is told and reads frames or lines. Writing and reading may be
 * done by a thread each.
 */
public final class RawClient implements Closeable {

  /** A server that is silent for so long fails the test; no wait of a healthy run. */
  private static final int LIMIT_MILLIS = 30_000;

  private static final byte[] NONE = {};

  private final byte[] buffer = new byte[1 << 14];
  private Closeable connection;
  private OutputStream out;
  private InputStream in;
  private int position;
  private int limit;
  private String info;

  /** How the stream has ended, if not in order. */
  private SocketException resetByServer;

  private RawClient(Socket socket) throws IOException {
    use(socket);
  }

  /** A client inside the server's JVM. */
  public RawClient(InProcessConnection inProcess) {
    connection = inProcess::close;
    out = inProcess.output();
    in = inProcess.input();
  }

  private void use(Socket socket) throws IOException {
    connection = socket;
    out = socket.getOutputStream();
    in = socket.getInputStream();
  }

  private Socket socket() {
    return (Socket) connection;
  }

  /**
   * Connects.
   *
   * @param receiveBuffer size of the socket's buffer, 0 to leave it to the system
   */
  public static RawClient open(InetAddress host, int port, int receiveBuffer) throws IOException {
    Socket socket = new Socket();
    if (receiveBuffer > 0) {
      socket.setReceiveBufferSize(receiveBuffer);
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(LIMIT_MILLIS);
    socket.connect(new InetSocketAddress(host, port), LIMIT_MILLIS);
    return new RawClient(socket);
  }

  /** Connects to a URL, and reads nothing. */
  public static RawClient connect(String url) throws IOException {
    URI at = URI.create(url);
    return open(InetAddress.getByName(at.getHost()), at.getPort(), 0);
  }

  /** Connects and reads {@link #info}. */
  public static RawClient greeted(NatsServer server) throws IOException {
    RawClient client = connect(server.ports().nats().get(0));
    client.info = client.line();
    return client;
  }

  /** Sends CONNECT as a user, and does not wait for the verdict. */
  public static RawClient login(NatsServer server, String user, String password)
      throws IOException {
    RawClient client = greeted(server);
    client.sendLines(
        "CONNECT {\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true,"
            + "\"user\":\"%s\",\"pass\":\"%s\"}".formatted(user, password));
    return client;
  }

  /** Connects as a user whose password is its name, and who is let in. */
  public static RawClient user(NatsServer server, String name) throws IOException {
    RawClient client = login(server, name, name);
    assertEquals("", client.settle());
    return client;
  }

  /** Takes the next connection that a server opens. */
  public static RawClient accept(ServerSocket listener) throws IOException {
    listener.setSoTimeout(LIMIT_MILLIS);
    Socket socket = listener.accept();
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(LIMIT_MILLIS);
    return new RawClient(socket);
  }

  /** The line that {@link #greeted} has read. */
  public String info() {
    return info;
  }

  /** Goes on encrypted, trusting anybody. Nothing may have been read ahead. */
  public void encrypt() throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new TrustingAnybody()}, null);
    SSLSocket secure =
        (SSLSocket) context.getSocketFactory().createSocket(socket(), "localhost", 0, true);
    secure.startHandshake();
    use(secure);
  }

  /** Takes INFO, sends CONNECT and PING, and reads up to the PONG. */
  public void handshake(String options) throws IOException {
    frame();
    send("CONNECT " + options + "\r\nPING\r\n");
    untilPong();
  }

  /** Writes text as it is. */
  public void send(String text) throws IOException {
    send(text.getBytes(ISO_8859_1));
  }

  /** Writes bytes as they are. */
  public void send(byte[] bytes) throws IOException {
    send(bytes, 0, bytes.length);
  }

  /** Writes a part of an array. */
  public void send(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    out.flush();
  }

  /** Writes lines in UTF-8, each with its line end. */
  public void sendLines(String... lines) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String line : lines) {
      text.append(line).append("\r\n");
    }
    send(text.toString().getBytes(UTF_8));
  }

  /** Subscribes without waiting. */
  public void subscribe(String subject, String sid) throws IOException {
    send("SUB " + subject + ' ' + sid + "\r\n");
  }

  /** Publishes without waiting. */
  public void publish(String subject, String payload) throws IOException {
    send("PUB " + subject + ' ' + payload.length() + "\r\n" + payload + "\r\n");
  }

  /** Sends PING and waits for its PONG: the server has seen everything before. */
  public List<Frame> flush() throws IOException {
    send("PING\r\n");
    return untilPong();
  }

  /** The frames before the next PONG, without those of INFO. */
  public List<Frame> untilPong() throws IOException {
    List<Frame> frames = new ArrayList<>();
    while (true) {
      Frame frame = frameOrPing();
      if (frame.line().equals("PONG")) {
        return frames;
      }
      if (frame.line().equals("PING")) {
        send("PONG\r\n");
      } else if (!frame.line().startsWith("INFO ")) {
        frames.add(frame);
      }
    }
  }

  /** The next message; answers pings on the way. */
  public Frame message() throws IOException {
    while (true) {
      Frame frame = frameOrPing();
      if (frame.isMessage()) {
        return frame;
      }
      if (frame.line().equals("PING")) {
        send("PONG\r\n");
      } else if (frame.line().startsWith("-ERR")) {
        throw new IOException("the server says " + frame.line());
      }
    }
  }

  /** The next frame. Skips PING, which the server sends about two seconds after CONNECT. */
  public Frame frame() throws IOException {
    return present(frameOrEnd());
  }

  /** The next frame, which may be a PING. */
  public Frame frameOrPing() throws IOException {
    return present(next());
  }

  /** The next whole frame other than PING, or null when the server closed the connection. */
  public Frame frameOrEnd() throws IOException {
    Frame frame = next();
    while (frame != null && frame.line().equals("PING")) {
      frame = next();
    }
    return frame;
  }

  /**
   * The next line other than PING, in UTF-8 and without its end; a payload counts as lines. Null
   * when the server closed the connection in order.
   */
  public String line() throws IOException {
    String line;
    do {
      line = throughLineEnd().toString(UTF_8);
    } while (line.equals("PING\r\n"));
    if (line.endsWith("\r\n")) {
      return line.substring(0, line.length() - 2);
    }
    if (resetByServer != null) {
      throw resetByServer;
    }
    return line.isEmpty() ? null : line;
  }

  /** Pings, and returns the lines before the answer, parted by bars; the last may be "EOF". */
  public String settle() throws IOException {
    sendLines("PING");
    StringJoiner lines = new StringJoiner("|");
    for (String line = line(); !"PONG".equals(line); line = line()) {
      if (line == null) {
        return lines.add("EOF").toString();
      }
      lines.add(line);
    }
    return lines.toString();
  }

  /** The lines up to the end of the connection, parted by bars. */
  public String rest() throws IOException {
    StringJoiner lines = new StringJoiner("|");
    for (String line = line(); line != null; line = line()) {
      lines.add(line);
    }
    return lines.toString();
  }

  /** The payload of the next MSG on a subject; what comes before is dropped. */
  public String payloadOn(String subject) throws IOException {
    for (String head = line(); head != null; head = line()) {
      if (head.startsWith("MSG ")) {
        String payload = line();
        if (head.startsWith("MSG " + subject + ' ')) {
          return payload;
        }
      }
    }
    throw new EOFException("the connection ended before a message on " + subject);
  }

  /** Every byte of the next frame, what is left of one at the end of the stream, or then null. */
  public byte[] frameBytes() throws IOException {
    ByteArrayOutputStream frame = throughLineEnd();
    String line = frame.toString(ISO_8859_1);
    if (line.endsWith("\r\n") && hasBody(line)) {
      frame.writeBytes(upTo(bodySize(line.stripTrailing()) + 2));
    }
    return frame.size() == 0 ? null : frame.toByteArray();
  }

  private ByteArrayOutputStream throughLineEnd() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte last = 0;
    while (position < limit || fill()) {
      byte next = buffer[position++];
      line.write(next);
      if (last == '\r' && next == '\n') {
        break;
      }
      last = next;
    }
    return line;
  }

  private static Frame present(Frame frame) throws EOFException {
    if (frame == null) {
      throw new EOFException("the server closed the connection");
    }
    return frame;
  }

  private Frame next() throws IOException {
    int end = lineEnd();
    if (end < 0) {
      return null;
    }
    String line = new String(buffer, position, end - position, ISO_8859_1).stripTrailing();
    position = end + 1;
    if (!hasBody(line)) {
      return new Frame(line, NONE);
    }
    int size = bodySize(line);
    byte[] body = upTo(size + 2);
    return body.length < size + 2 ? null : new Frame(line, Arrays.copyOf(body, size));
  }

  private static boolean hasBody(String line) {
    return line.startsWith("MSG ") || line.startsWith("HMSG ") || line.startsWith("LMSG ");
  }

  private static int bodySize(String line) {
    return Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
  }

  /** So many bytes, or fewer at the end of the stream. */
  private byte[] upTo(int count) throws IOException {
    byte[] bytes = new byte[count];
    int at = 0;
    while (at < count) {
      if (position == limit && !fill()) {
        return Arrays.copyOf(bytes, at);
      }
      int length = Math.min(count - at, limit - position);
      System.arraycopy(buffer, position, bytes, at, length);
      position += length;
      at += length;
    }
    return bytes;
  }

  private int lineEnd() throws IOException {
    int at = position;
    while (true) {
      for (; at < limit; at++) {
        if (buffer[at] == '\n') {
          return at;
        }
      }
      if (position > 0) {
        System.arraycopy(buffer, position, buffer, 0, limit - position);
        at -= position;
        limit -= position;
        position = 0;
      }
      if (limit == buffer.length) {
        throw new IOException("a line of the server is longer than " + limit + " bytes");
      }
      if (!fillBehind()) {
        return -1;
      }
    }
  }

  private boolean fill() throws IOException {
    position = 0;
    limit = 0;
    return fillBehind();
  }

  private boolean fillBehind() throws IOException {
    try {
      int length = in.read(buffer, limit, buffer.length - limit);
      limit += Math.max(length, 0);
      return length > 0;
    } catch (SocketException reset) {
      resetByServer = reset; // it closed while bytes of ours were unread
      return false;
    }
  }

  /** Reads to the end of the connection; the frames on the way, without PING. */
  public List<Frame> untilEnd() throws IOException {
    List<Frame> frames = new ArrayList<>();
    for (Frame frame = frameOrEnd(); frame != null; frame = frameOrEnd()) {
      frames.add(frame);
    }
    return frames;
  }

  /** Reads bytes as they come, whatever they are; -1 at the end. */
  public int read(byte[] into) throws IOException {
    if (position < limit) {
      int length = Math.min(into.length, limit - position);
      System.arraycopy(buffer, position, into, 0, length);
      position += length;
      return length;
    }
    return in.read(into);
  }

  /** Ends the sending side only. */
  public void endOutput() throws IOException {
    socket().shutdownOutput();
  }

  /** Closes with a reset instead of a proper end. */
  public void reset() throws IOException {
    socket().setSoLinger(true, 0);
    connection.close();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
