package io.natrium.kernel.server.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.config.Overlay;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What the log says of peers that go wrong is what nats-server 2.15.3 says: people grep for it. */
@Tag("slow")
class ErrorLinesTest {

  private static final String LOGIN = "authorization { user: ann, password: secret }\n";

  @TempDir private Path folder;

  static Stream<Arguments> wrongProtocol() {
    return Stream.of(
        arguments(
            "GET / HTTP/1.1\r\nHost: x\r\n",
            "Client parser ERROR, state=0, i=0: proto='\"GET / HTTP/1.1\\r"
                + "\\n"
                + "Host: x\\r"
                + "\\n"
                + "\\r"
                + "\"...'"),
        arguments("MSG a 1 0", "Client parser ERROR, state=0, i=0: proto='\"MSG a 1 0\\r\"...'"),
        arguments("+Zabc", "Client parser ERROR, state=1, i=1: proto='\"Zabc\\r\"...'"),
        arguments("-ERZabc", "Client parser ERROR, state=6, i=3: proto='\"Zabc\\r\"...'"),
        arguments("CONNECZabc", "Client parser ERROR, state=15, i=6: proto='\"Zabc\\r\"...'"),
        arguments("HPUBZabc", "Client parser ERROR, state=21, i=4: proto='\"Zabc\\r\"...'"),
        arguments("PZabc", "Client parser ERROR, state=29, i=1: proto='\"Zabc\\r\"...'"),
        arguments("PUBZabc", "Client parser ERROR, state=31, i=3: proto='\"Zabc\\r\"...'"),
        arguments("pinZabc", "Client parser ERROR, state=35, i=3: proto='\"Zabc\\r\"...'"),
        arguments("POZabc", "Client parser ERROR, state=37, i=2: proto='\"Zabc\\r\"...'"),
        arguments("SUB", "Client parser ERROR, state=45, i=3: proto='\"\\r\"...'"),
        arguments("UNSUBZabc", "Client parser ERROR, state=63, i=5: proto='\"Zabc\\r\"...'"),
        arguments("INFZabc", "Client parser ERROR, state=73, i=3: proto='\"Zabc\\r\"...'"),
        arguments("PING\r\nFOO", "Client parser ERROR, state=0, i=6: proto='\"FOO\\r\"...'"),
        arguments(
            "PUB a 3\r\nabcdefgh", "Client parser ERROR, state=41, i=12: proto='\"defgh\\r\"...'"),
        arguments("PUB a 3\r\nabc\rx", "Client parser ERROR, state=42, i=13: proto='\"x\\r\"...'"),
        arguments("PUB a b c d e", "processPub Parse Error: \"a b c d e\""),
        arguments("PUB a xx", "processPub Bad or Missing Size: \"a xx\""),
        arguments("SUB a", "processSub Parse Error: \"a\""),
        arguments("UNSUB a b c", "processUnsub Parse Error: \"a b c\""),
        arguments("HPUB a 12 12", "message headers not supported"),
        arguments("-ERR 'foo'", "Client Error 'foo'"),
        arguments(
            "CONNECT {\"headers\":true}\r\nHPUB a 12", "processHeaderPub Parse Error: \"a 12\""),
        arguments(
            "CONNECT {\"headers\":true}\r\nHPUB a x 12",
            "processHeaderPub Bad or Missing Header Size: \"a x 12\""),
        arguments(
            "CONNECT {\"headers\":true}\r\nHPUB a 2 x",
            "processHeaderPub Bad or Missing Total Size: \"a 2 x\""),
        arguments(
            "CONNECT {\"headers\":true}\r\nHPUB a 13 12",
            "processHeaderPub Header Size larger then TotalSize: \"a 13 12\""),
        arguments("CONNECT {\"protocol\":9}", "invalid client protocol"),
        arguments("CONNECT {\"no_responders\":true}", "no responders requires headers support"));
  }

  @ParameterizedTest
  @MethodSource("wrongProtocol")
  void shouldTellWhatIsWrongWithAPeer(String input, String line) throws IOException {
    assertEquals(List.of(line), errors("", input));
  }

  static Stream<Arguments> wrongCredentials() {
    return Stream.of(
        arguments("PING", "authentication error"),
        arguments("CONNECT {}", "authentication error"),
        arguments("CONNECT {\"jwt\":\"eyJ\",\"sig\":\"x\"}", "authentication error"),
        arguments(
            "CONNECT {\"user\":\"zed\",\"pass\":\"no\"}", "authentication error - User \"zed\""),
        arguments(
            "CONNECT {\"user\":\"z\\n\\\"d\",\"pass\":\"no\"}",
            "authentication error - User \"z\\n\\\"d\""),
        arguments(
            "CONNECT {\"nkey\":\"UABC\",\"sig\":\"x\"}", "authentication error - Nkey \"UABC\""),
        arguments(
            "CONNECT {\"auth_token\":\"sec\"}", "authentication error - Token \"[REDACTED]\""));
  }

  @ParameterizedTest
  @MethodSource("wrongCredentials")
  void shouldTellWhoWasRefused(String input, String line) throws IOException {
    assertEquals(List.of(line), errors(LOGIN, input));
  }

  private List<String> errors(String config, String input) throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = EmbeddedServer.start(config);
        RawClient client = server.open()) {
      int former = errors(log).size();
      client.send(input + "\r\n");
      client.untilEnd();
      List<String> lines = errors(log);
      return lines.subList(former, lines.size());
    }
  }

  /** The first file also gets what was logged before there was one. */
  private static List<String> errors(LogLines log) {
    return log.lines().stream()
        .filter(line -> line.contains("[ERR] ") && line.contains(" - cid:"))
        .map(line -> line.replaceFirst(".* - cid:\\d+ - ", ""))
        .toList();
  }

  @Test
  void shouldTellThatThereIsNoRoomForAClient() throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = EmbeddedServer.start("max_connections: 1\n");
        RawClient first = server.connect()) {
      int former = errors(log).size();
      try (RawClient second = server.open()) {
        second.untilEnd();
      }
      assertEquals(List.of(), first.flush());
      List<String> lines = errors(log);
      assertEquals(List.of("maximum connections exceeded"), lines.subList(former, lines.size()));
    }
  }

  @Test
  void shouldWarnOfLargePayloadsWithoutAPlaceInTheFile() throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = EmbeddedServer.start("max_payload: 9MB\n")) {
      assertEquals(0, server.subscriptions());
      assertTrue(
          log.contain(
              "[WRN] Maximum payloads over 8.00 MB are generally discouraged and could lead to poor"
                  + " performance"),
          () -> "" + log.lines());
    }
  }

  @Test
  void shouldSayThatAPortIsTakenAsOtherProgramsDo() throws IOException {
    InetAddress local = InetAddress.getByName("127.0.0.1");
    try (ServerSocket taken = new ServerSocket(0, 1, local)) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      assertEquals(
          "Error listening on port: "
              + address
              + ", \"listen tcp "
              + address
              + ": bind: address already in use\"",
          failure("listen: \"" + address + "\"\n"));
      String websocket =
          failure("port: -1\nwebsocket { listen: \"" + address + "\", no_tls: true }\n");
      assertTrue(
          websocket.endsWith(
              "Unable to listen for websocket connections: listen tcp "
                  + address
                  + ": bind: address already in use"),
          websocket);
    }
  }

  @Test
  void shouldRefuseAPortThatCannotBe() {
    for (int port : new int[] {-2, 70_000}) {
      assertEquals(
          "Error listening on port: 127.0.0.1:"
              + port
              + ", \"listen tcp: address "
              + port
              + ": invalid port\"",
          assertThrows(
                  ServerStartException.class,
                  () ->
                      EmbeddedServer.start(
                          "", builder -> builder.overlay(Overlay.none().integer("port", port))))
              .getMessage());
    }
  }

  private static EmbeddedServer start(String config) {
    return EmbeddedServer.start(
        config, builder -> builder.plugin("websocket", new WebsocketPlugin()));
  }

  private static String failure(String config) {
    return assertThrows(ServerStartException.class, () -> start(config).close()).getMessage();
  }
}
