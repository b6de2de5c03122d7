package io.natrium.gateway.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** The other end of a link, or a client, played by the test. Owned by the thread of the test. */
final class ScriptedPeer implements Closeable {

  static final int PATIENCE_MILLIS = 30_000;

  private final Socket socket;
  private final BufferedReader in;

  ScriptedPeer(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setTcpNoDelay(true);
    this.in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
  }

  /** Sends a frame, in which a tilde stands for the end of a line and an apostrophe for a quote. */
  ScriptedPeer send(String frame) throws IOException {
    socket
        .getOutputStream()
        .write((frame + '~').replace("~", "\r\n").replace('\'', '"').getBytes(ISO_8859_1));
    return this;
  }

  ScriptedPeer endOutput() throws IOException {
    try {
      socket.shutdownOutput();
    } catch (SocketException expected) {
      // The server has closed the connection first.
    }
    return this;
  }

  /** The next frame but PING, null at the end. */
  String frame() throws IOException {
    String line = in.readLine();
    if ("PING".equals(line)) {
      return send("PONG").frame();
    }
    if (line == null || !line.matches("[RHL]?MSG .*")) {
      return line;
    }
    StringBuilder frame = new StringBuilder(line).append('~');
    for (int left = Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)); left > 0; left--) {
      frame.append((char) in.read());
    }
    in.readLine();
    return frame.toString().replace("\r\n", "~");
  }

  /** The frames before the answer to a ping. */
  List<String> flush() throws IOException {
    send("PING");
    List<String> frames = new ArrayList<>();
    for (String frame = frame(); !"PONG".equals(frame); frame = frame()) {
      assertNotNull(frame, () -> "the connection was closed after " + frames);
      frames.add(frame);
    }
    return frames;
  }

  /** All that comes until the server closes the connection. */
  List<String> untilEnd() throws IOException {
    List<String> lines = new ArrayList<>();
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        lines.add(line);
      }
    } catch (SocketException reset) {
      lines.add("reset");
    }
    return lines;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
