package io.natrium.verify.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.natrium.kernel.session.PendingLogins;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What those who are not let in yet may cost the server. */
@Timeout(60)
@Tag("slow")
class PendingLoginTest {

  private static final String USERS =
      "authorization { timeout: 50, users: [{user: u, password: p}] }\n";
  private static final String CONNECT =
      "CONNECT {\"verbose\":false,\"user\":\"u\",\"pass\":\"p\"}\r\nPING\r\n";

  private final Deque<Socket> sockets = new ArrayDeque<>();

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private Socket open(EmbeddedServer server) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(30_000);
    sockets.add(socket);
    return socket;
  }

  private static String line(Socket socket) throws IOException {
    StringBuilder line = new StringBuilder();
    InputStream in = socket.getInputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        return null;
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** The accepting loop may take a few more peers before it has heard of the pause. */
  private Socket firstThatWaits(EmbeddedServer server) throws IOException {
    for (int more = 0; more < PendingLogins.MOST / 8; more++) {
      Socket socket = open(server);
      socket.setSoTimeout(200);
      try {
        assertNotNull(line(socket));
      } catch (SocketTimeoutException waiting) {
        socket.setSoTimeout(30_000);
        return socket;
      }
    }
    throw new AssertionError("The server does not stop accepting");
  }

  @Test
  void shouldLetFurtherPeersWaitWhileTooManyAreNotInYetAndGoOnThen() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("port: -1\n" + USERS)) {
      for (int i = 0; i < PendingLogins.MOST; i++) {
        assertNotNull(line(open(server)));
      }
      Socket late = firstThatWaits(server);
      int in = 0;
      for (Socket socket : sockets) {
        if (socket != late && in++ <= sockets.size() - PendingLogins.MOST * 3 / 4) {
          send(socket, CONNECT);
          assertEquals("PONG", line(socket));
        }
      }
      assertNotNull(line(late));
      send(late, CONNECT);
      assertEquals("PONG", line(late));
    }
  }

  @Test
  void shouldNotCountWhoNeedsNoCredentials() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("")) {
      for (int i = 0; i < PendingLogins.MOST + 100; i++) {
        assertNotNull(line(open(server)));
      }
    }
  }

  @Test
  void shouldKeepNoMoreThanAControlLineAndSomeRoom() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("port: -1\n" + USERS)) {
      for (String endless : new String[] {"CONNECT {\"a\":\"", "CONNECT "}) {
        Socket socket = open(server);
        line(socket);
        send(socket, endless);
        String answer = null;
        try {
          for (int i = 0; i < 100; i++) {
            send(socket, " ".repeat(4096));
          }
        } catch (IOException closed) {
          answer = "closed while sending";
        }
        assertNotNull(answer == null ? line(socket) : answer);
        Await.until("nobody is left", () -> server.server().connections() == 0);
      }
    }
  }

  @Test
  void shouldEndPeersThatSayNothing() throws Exception {
    String impatient = USERS.replace("timeout: 50", "timeout: \"100ms\"");
    try (EmbeddedServer server = EmbeddedServer.start("port: -1\n" + impatient)) {
      Socket socket = open(server);
      line(socket);
      assertEquals("-ERR 'Authentication Timeout'", line(socket));
      assertEquals(-1, socket.getInputStream().read());
    }
  }
}
