package com.example.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.LinkContract;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BridgePluginTest extends LinkContract {
  private static NatsServer.Builder server(String options) {
    return NatsServer.builder()
        .withoutListener()
        .plugin("tcp", new TcpPlugin())
        .plugin("bridge", new BridgePlugin())
        .configText("plugins { bridge { token: secret, " + options + " } }");
  }

  private static int port(NatsServer server) {
    return URI.create(server.ports().of("bridge").get(0)).getPort();
  }

  @Override
  protected String pluginId() {
    return "bridge";
  }

  @Override
  protected NatsServer.Builder listening() {
    return server("listen: '127.0.0.1:0'");
  }

  @Override
  protected NatsServer.Builder dialing(NatsServer first) {
    return server("dial: '127.0.0.1:" + port(first) + "'");
  }

  /** What the server answers before it closes the connection. */
  private static String answerTo(NatsServer server, String input) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(server))) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(input.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void takesNothingWithoutTheTokenOrBehindAMalformedFrame() throws IOException {
    try (NatsServer server = listening().build().start()) {
      AtomicInteger received = new AtomicInteger();
      server.client().subscribe("a", null, message -> received.incrementAndGet());
      String message = "MSG $G a 0\r\n\r\n";
      assertEquals("", answerTo(server, message));
      assertEquals("", answerTo(server, "HELLO other wrong\r\n" + message));
      List<String> malformed =
          List.of("MSG $G a 999999999", "HMSG $G a 2 1", "WANT $G a..b 1", "WANT", "?");
      for (int i = 0; i < malformed.size(); i++) {
        answerTo(server, "HELLO other" + i + " secret\r\n" + malformed.get(i) + "\r\n" + message);
      }
      assertEquals(0, received.get());
    }
  }
}
