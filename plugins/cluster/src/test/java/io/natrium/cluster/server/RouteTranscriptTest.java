package io.natrium.cluster.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.EmbeddedServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a server says to another one, line by line, as recorded from nats-server 2.15.4: once where
 * the other has opened the route, once where the server has.
 */
@Timeout(60)
class RouteTranscriptTest {

  private static final Path RECORDED =
      Path.of("src/test/resources/golden/routes/interest-and-messages.txt");
  private static final int PATIENCE_MILLIS = 20_000;
  private static final String CONNECT = "CONNECT {\"name\":\"NTEST\",\"cluster\":\"C\"}\r\n";
  private static final String INFO =
      "INFO {\"server_id\":\"NTEST\",\"server_name\":\"test\",\"cluster\":\"C\",\"headers\":true,"
          + "\"proto\":1,\"host\":\"127.0.0.1\",\"port\":1}\r\n";
  private static final String HEADERS = "NATS/1.0\r\nA: b\r\n\r\nhi\r\n";

  /** One end of a connection whose frames are read line by line. */
  private record Peer(Socket socket, BufferedReader in) {

    static Peer of(Socket socket) throws IOException {
      socket.setSoTimeout(PATIENCE_MILLIS);
      return new Peer(
          socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)));
    }

    void send(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    /** Reads up to the answer to a ping; messages become one line each. */
    List<String> untilPong() throws IOException {
      send("PING\r\n");
      List<String> lines = new ArrayList<>();
      for (String line = in.readLine(); !"PONG".equals(line); line = in.readLine()) {
        assertNotNull(line, () -> "the connection was closed after " + lines);
        if (line.equals("PING")) {
          send("PONG\r\n");
        } else if (line.startsWith("RMSG") || line.startsWith("HMSG")) {
          lines.add(line + " | " + body(line));
        } else if (!line.startsWith("INFO") && !line.startsWith("CONNECT")) {
          lines.add(line);
        }
      }
      return lines;
    }

    private String body(String line) throws IOException {
      char[] body = new char[Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) + 2];
      int read = 0;
      while (read < body.length) {
        read += in.read(body, read, body.length - read);
      }
      return new String(body, 0, body.length - 2).replace("\r\n", "~");
    }
  }

  private static EmbeddedServer start(String cluster) {
    return EmbeddedServer.start(
        "port: -1\nno_system_account: true\n"
            + "cluster { name: C, listen: \"127.0.0.1:-1\", authorization { timeout: 30 }"
            + cluster
            + " }\n",
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  private static Peer connect(EmbeddedServer server, String kind) throws IOException {
    List<String> urls = kind.isEmpty() ? List.of(server.url()) : server.server().ports().of(kind);
    URI url = URI.create(urls.get(0));
    return Peer.of(new Socket(url.getHost(), url.getPort()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldSayWhatNatsServerSays(boolean opens) throws IOException {
    try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        EmbeddedServer server =
            start(opens ? ", routes: [\"127.0.0.1:" + other.getLocalPort() + "\"]" : "")) {
      Peer route = opens ? Peer.of(other.accept()) : connect(server, "cluster");
      route.send(opens ? INFO : CONNECT + INFO);
      Peer client = connect(server, "");
      client.send("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB a.> 1\r\nSUB b q 2\r\n");
      client.untilPong();
      assertEquals(recorded(), converse(route, client));
      client.socket().close();
      route.socket().close();
    }
  }

  @ParameterizedTest
  @CsvSource({"RS+ $G other, true", "RS+ $G orders.*, false", "RS+ $G orders.* q 1, false"})
  void shouldRefuseARequestForADrainedSubjectUnlessAnotherServerMayHaveIt(
      String interest, boolean isRefused) throws IOException {
    try (EmbeddedServer server = start("")) {
      Peer route = connect(server, "cluster");
      route.send(CONNECT + INFO + "RS+ $G inbox\r\n" + interest + "\r\n");
      route.untilPong();
      InternalClient stream = server.server().client("$G");
      stream.drain(stream.subscribe("orders.>", null, message -> {}));
      route.send("RMSG $G orders.new inbox 0\r\n\r\n");
      assertEquals(
          isRefused, route.untilPong().stream().anyMatch(line -> line.contains("NATS/1.0 503")));
      route.socket().close();
    }
  }

  @Test
  void shouldSendToAServerWhoseLastQueueMemberLeavesAfterTheMatch() throws IOException {
    try (EmbeddedServer server = start("")) {
      Peer route = connect(server, "cluster");
      route.send(CONNECT + INFO + "RS+ $G jobs q 1\r\n");
      route.untilPong();
      InternalClient client = server.server().client("$G");
      // This sink runs after the match, and before the member is picked.
      client.subscribe(
          "jobs",
          null,
          message ->
              assertDoesNotThrow(
                  () -> {
                    route.send("RS- $G jobs q\r\n");
                    route.untilPong();
                  }));
      client.publish("jobs", "1".getBytes(UTF_8));
      assertEquals(
          List.of("RMSG $G jobs | q 1 | 1"),
          route.untilPong().stream().filter(line -> line.startsWith("RMSG")).toList());
      route.socket().close();
    }
  }

  private static List<String> recorded() throws IOException {
    return Files.readAllLines(RECORDED).stream()
        .map(line -> line.startsWith("< ") ? line.substring(2) : line)
        .toList();
  }

  private static List<String> converse(Peer route, Peer client) throws IOException {
    List<String> said = new ArrayList<>();
    List<String> interest = new ArrayList<>(route.untilPong());
    while (interest.size() < 2) {
      interest.addAll(route.untilPong());
    }
    interest.sort(null);
    add(said, "interest", interest);
    String[][] steps = {
      {"more members", "SUB b q 3\r\nSUB a.> 4\r\n", "1"},
      {"fewer members", "UNSUB 3\r\nUNSUB 4\r\nUNSUB 1\r\n", "2"},
      {"none", "UNSUB 2\r\n", "1"}
    };
    for (String[] step : steps) {
      client.send(step[1]);
      client.untilPong();
      List<String> lines = new ArrayList<>();
      while (lines.size() < Integer.parseInt(step[2])) {
        lines.addAll(route.untilPong());
      }
      add(said, step[0], lines);
    }
    route.send("RS+ $G x.*\r\nRS+ $G x.1\r\nRS+ $G x.1 g 1\r\nRS+ $G x.1 h 2\r\n");
    route.untilPong();
    client.send("PUB x.1 2\r\nhi\r\nPUB x.1 re 2\r\nhi\r\nPUB x.2 2\r\nhi\r\nPUB x.2 re 0\r\n\r\n");
    client.send("HPUB x.2 re 18 20\r\n" + HEADERS + "HPUB x.1 18 20\r\n" + HEADERS);
    client.untilPong();
    add(said, "messages", route.untilPong());
    client.send("SUB y 5\r\nSUB y q 6\r\n");
    client.untilPong();
    route.send("RMSG $G y 2\r\nhi\r\nRMSG $G y re 2\r\nhi\r\nRMSG $G y | q 2\r\nhi\r\n");
    route.send("RMSG $G y + re q 2\r\nhi\r\nHMSG $G y re 18 20\r\n" + HEADERS);
    route.send("RMSG $G y | other 2\r\nhi\r\n");
    route.untilPong();
    client.send("PING\r\n");
    List<String> delivered = new ArrayList<>();
    for (String line = client.in().readLine(); !line.equals("PONG"); ) {
      if (!line.isEmpty() && !line.equals("PING")) {
        delivered.add(line);
      }
      line = client.in().readLine();
    }
    add(said, "delivered", delivered);
    return said;
  }

  private static void add(List<String> said, String step, List<String> lines) {
    said.add("# " + step);
    said.addAll(lines);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RS+ $G foo",
        "RMSG $G foo 2",
        "INFO {\"server_id\":\"NTEST\"}",
        "PONG",
        "NONSENSE",
        "CONNECT nonsense"
      })
  void shouldCloseARouteThatDoesNotBeginAsItShould(String line) throws IOException {
    try (EmbeddedServer server = start("")) {
      Peer route = connect(server, "cluster");
      assertTrue(route.in().readLine().startsWith("INFO "));
      route.send(line + "\r\n");
      assertNull(route.in().readLine());
      route.socket().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONNECT {}", "SUB foo 1", "A+ $G", "RS+ $G"})
  void shouldCloseAnOpenRouteForWhatDoesNotBelongThere(String line) throws IOException {
    try (EmbeddedServer server = start("")) {
      Peer route = connect(server, "cluster");
      route.send(CONNECT + INFO);
      route.untilPong();

      route.send(line + "\r\nPING\r\n");

      assertTrue(route.in().lines().noneMatch("PONG"::equals));
      route.socket().close();
    }
  }

  @Test
  void shouldTakeLittleBeforeItKnowsWhoConnects() throws IOException {
    try (EmbeddedServer server = start("")) {
      Peer route = connect(server, "cluster");
      assertTrue(route.in().readLine().startsWith("INFO "));
      char[] text = new char[1 << 18];
      Arrays.fill(text, 'x');
      assertTrue(isClosedBy(route, "CONNECT " + new String(text)));
      route.socket().close();
    }
  }

  @Test
  void shouldKeepWhatIsNotExportedFromInterestWithWildcards() throws IOException {
    try (EmbeddedServer server = start(", permissions { export { deny: secret } }")) {
      Peer route = connect(server, "cluster");
      route.send(CONNECT + INFO + "RS+ $G *\r\n");
      route.untilPong();
      Peer client = connect(server, "");
      client.send("CONNECT {}\r\nPUB secret 0\r\n\r\nSUB back 1\r\nPUB open back 0\r\n\r\n");
      client.untilPong();
      assertEquals(List.of("RS+ $G back", "RMSG $G open back 0 | "), route.untilPong());
      client.socket().close();
      route.socket().close();
    }
  }

  private static boolean isClosedBy(Peer peer, String text) throws IOException {
    try {
      peer.send(text);
      return peer.in().readLine() == null;
    } catch (SocketException reset) {
      return true;
    }
  }
}
