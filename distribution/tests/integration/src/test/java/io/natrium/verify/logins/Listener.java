package io.natrium.verify.logins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.NatsServer;
import io.natrium.testkit.Certificates;
import io.natrium.testkit.MqttPeer;
import io.natrium.testkit.RawWebsocket;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;

/** The ways into a server, each with a client that tries one login. */
enum Listener {
  TCP,
  WEBSOCKET,
  MQTT,
  HTTP,
  LEAF_NODE,
  DASHBOARD;

  private static final int PATIENCE_MILLIS = 60_000;
  private static final AtomicInteger DEVICES = new AtomicInteger();

  /** Tries a login. A client port that demands a certificate gets one. */
  Answer login(NatsServer server, Shown shown) throws Exception {
    try {
      return switch (this) {
        case TCP -> overSocket(URI.create(server.ports().nats().get(0)).getPort(), shown);
        case LEAF_NODE -> overSocket(port(server, "leafnodes"), shown);
        case WEBSOCKET -> overWebsocket(port(server, "websocket"), "/", shown);
        case DASHBOARD -> overWebsocket(port(server, "monitoring"), "/dashboard/client", shown);
        case MQTT -> overMqtt(port(server, "mqtt"), shown);
        case HTTP -> overHttp(port(server, "http_api"), shown);
      };
    } catch (EOFException | SocketException | SSLException closed) {
      return Answer.UNCHECKED;
    }
  }

  static int port(NatsServer server, String kind) {
    return URI.create(server.ports().of(kind).get(0)).getPort();
  }

  private static Socket socket(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  private static Answer overSocket(int port, Shown shown) throws Exception {
    try (Socket plain = socket(port)) {
      Socket socket =
          reader(plain).readLine().contains("\"tls_required\":true")
              ? Certificates.withClientCertificate()
                  .getSocketFactory()
                  .createSocket(plain, "localhost", port, true)
              : plain;
      socket.getOutputStream().write(shown.connect().getBytes(UTF_8));
      BufferedReader in = reader(socket);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (isAnswer(line)) {
          return answerIn(line);
        }
      }
      return Answer.UNCHECKED;
    }
  }

  private static boolean isAnswer(String text) {
    return text.lines().anyMatch(line -> line.equals("PONG") || line.startsWith("-ERR"));
  }

  private static Answer answerIn(String text) {
    if (text.lines().anyMatch("PONG"::equals)) {
      return Answer.ADMITTED;
    }
    return text.contains("Authorization Violation") ? Answer.REFUSED : Answer.UNCHECKED;
  }

  private static Answer overWebsocket(int port, String path, Shown shown) throws IOException {
    try (RawWebsocket socket = RawWebsocket.connect(port)) {
      if (socket
          .upgrade("GET " + path + " HTTP/1.1", "Origin: http://127.0.0.1:" + port)
          .startsWith("HTTP/1.1 403")) {
        return Answer.REFUSED;
      }
      socket.line("INFO");
      socket.send(shown.connect());
      while (true) {
        RawWebsocket.Received frame = socket.receive();
        if (frame.opcode() == RawWebsocket.CLOSE || isAnswer(frame.text())) {
          return answerIn(frame.text());
        }
      }
    }
  }

  private static Answer overMqtt(int port, Shown shown) throws IOException {
    MqttPeer.Connect connect = new MqttPeer.Connect(port).version(4);
    if (!shown.equals(Shown.NOTHING)) {
      connect.as(shown.user().isEmpty() ? "device" : shown.user(), shown.secret());
    }
    try (MqttPeer device = connect.open("device" + DEVICES.incrementAndGet())) {
      return switch (device.connack().at(1)) {
        case 0 -> Answer.ADMITTED;
        case 4, 5 -> Answer.REFUSED;
        default -> Answer.UNCHECKED;
      };
    }
  }

  private static Answer overHttp(int port, Shown shown) throws IOException {
    String basic =
        Base64.getEncoder().encodeToString((shown.user() + ':' + shown.password()).getBytes(UTF_8));
    String header =
        "Authorization: "
            + (shown.user().isEmpty() ? "Bearer " + shown.secret() : "Basic " + basic)
            + "\r\n";
    try (Socket socket = socket(port)) {
      socket
          .getOutputStream()
          .write(
              ("POST /v1/publish/a HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n"
                      + (shown.equals(Shown.NOTHING) ? "" : header)
                      + "\r\n")
                  .getBytes(UTF_8));
      String status = reader(socket).readLine();
      return switch (status.substring(9, 12)) {
        case "204" -> Answer.ADMITTED;
        case "401" -> Answer.REFUSED;
        case "503" -> Answer.UNCHECKED;
        default -> throw new AssertionError(status);
      };
    }
  }
}
