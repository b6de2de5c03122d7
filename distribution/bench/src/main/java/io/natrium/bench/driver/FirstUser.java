package io.natrium.bench.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/** The client of {@link FirstRequests}. Blocks; belongs to one thread. */
final class FirstUser implements AutoCloseable {

  /** Publishes in flight, as in nats.go, which refuses one that waits 200 ms for its turn. */
  private static final int WINDOW = 4000;

  private static final String STREAM =
      "{\"name\":\"S\",\"subjects\":[\"s.>\"],\"retention\":\"limits\",\"max_msgs\":-1,"
          + "\"storage\":\"file\",\"num_replicas\":1,\"consumer_limits\":{}}";

  /** MQTT 3.1.1, a clean session of the client "a". */
  private static final String CONNECT = "\20\15\0\4MQTT\4\2\0\0\0\1a";

  private static final byte[] CONNACK = {0x20, 2, 0, 0};

  private final Socket socket;
  private final BufferedReader in;
  private final OutputStream out;

  /** Connects, and waits for the first PONG. */
  FirstUser(int port, int patienceMillis) throws IOException {
    socket = open(port, patienceMillis);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    out = new BufferedOutputStream(socket.getOutputStream());
    await("INFO");
    write("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB _INBOX.> 1\r\nPING\r\n");
    out.flush();
    await("PONG");
  }

  private static Socket open(int port, int patienceMillis) throws IOException {
    Socket opened = new Socket(InetAddress.getLoopbackAddress(), port);
    opened.setTcpNoDelay(true);
    opened.setSoTimeout(patienceMillis);
    return opened;
  }

  /** Connects as an MQTT client, and waits for the CONNACK. */
  static void connectDevice(int port, int patienceMillis) throws IOException {
    try (Socket device = open(port, patienceMillis)) {
      device.getOutputStream().write(CONNECT.getBytes(ISO_8859_1));
      byte[] answer = device.getInputStream().readNBytes(CONNACK.length);
      if (!Arrays.equals(CONNACK, answer)) {
        throw new IOException("CONNACK expected, not " + Arrays.toString(answer));
      }
    }
  }

  void createStream() throws IOException {
    write("PUB $JS.API.STREAM.CREATE.S _INBOX.c " + STREAM.length() + "\r\n" + STREAM + "\r\n");
    out.flush();
    awaitSuccess();
  }

  /**
   * Publishes on new subjects, and waits for all PubAcks.
   *
   * @return the longest wait for a PubAck, in milliseconds
   */
  double publish(int messages) throws IOException {
    long longest = 0;
    for (int sent = 0, acknowledged = 0; acknowledged < messages; acknowledged++) {
      for (; sent < messages && sent - acknowledged < WINDOW; sent++) {
        write("PUB s." + sent + " _INBOX." + sent + " 5\r\nhello\r\n");
      }
      if (!in.ready()) {
        out.flush();
      }
      long before = System.nanoTime();
      awaitSuccess();
      longest = Math.max(longest, System.nanoTime() - before);
    }
    return longest / 1e6;
  }

  private void write(String lines) throws IOException {
    out.write(lines.getBytes(ISO_8859_1));
  }

  private void awaitSuccess() throws IOException {
    String answer = await("{");
    if (answer.contains("\"error\"")) {
      throw new IOException("JetStream refuses: " + answer);
    }
  }

  private String await(String beginning) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.startsWith(beginning)) {
        return line;
      }
      if (line.equals("PING")) {
        write("PONG\r\n");
        out.flush();
      }
    }
    throw new EOFException("the server closed the connection before " + beginning);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
