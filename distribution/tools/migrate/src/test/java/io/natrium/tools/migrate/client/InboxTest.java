package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time for an answer is over at once here, so only the order on the link decides. */
@Timeout(60)
@Tag("slow")
class InboxTest {

  @ParameterizedTest
  @CsvSource({"1,true", "2,true", "-1,false"})
  void waitsForAnAnswerThatIsOnItsWay(int beforePong, boolean isAnswered) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      new Thread(new FutureTask<>(() -> serve(server, beforePong))).start();
      Map<String, String> flags = Map.of("--to", "127.0.0.1:" + server.getLocalPort());
      try (Client client = new Client("target", new Settings("to", flags, Map.of()));
          Inbox inbox = client.inbox()) {
        inbox.send("request", 0, "");
        if (isAnswered) {
          assertEquals(2, inbox.take(Duration.ZERO).content().length);
        } else {
          assertEquals(
              "the target does not answer request",
              assertThrows(UnavailableException.class, () -> inbox.take(Duration.ZERO)).reason());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'',the user at the target may not publish to request,false",
    "': account quota exceeded (storage)',the target rejects request: account quota exceeded (storage),false",
    "': user quota exceeded (bytes_per_second)',the target rejects request: user quota exceeded (bytes_per_second),true"
  })
  void givesTheReasonOfARefusal(String added, String reason, boolean isTemporary) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      new Thread(new FutureTask<>(() -> serve(server, -1))).start();
      Map<String, String> flags = Map.of("--to", "127.0.0.1:" + server.getLocalPort());
      try (Client client = new Client("target", new Settings("to", flags, Map.of()));
          Inbox inbox = client.inbox()) {
        inbox.send("request", 0, "");
        inbox.failIfDenied("-ERR 'Permissions Violation for Publish to \"request\"" + added + "'");
        MigrationException failure =
            assertThrows(MigrationException.class, () -> inbox.take(Duration.ZERO));
        assertEquals(reason, failure.reason());
        assertEquals(isTemporary, failure instanceof UnavailableException);
      }
    }
  }

  /** Sends the answer just before the nth pong that follows the request. */
  private static boolean serve(ServerSocket server, int beforePong) throws IOException {
    try (Socket client = server.accept()) {
      OutputStream out = client.getOutputStream();
      BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      out.write("INFO {\"max_payload\":1000}\r\n".getBytes(UTF_8));
      String replyTo = "";
      int pings = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith("PUB ")) {
          replyTo = line.split(" ", -1)[2];
        } else if (line.equals("PING")) {
          if (!replyTo.isEmpty() && ++pings == beforePong) {
            out.write(("MSG " + replyTo + " 0 2\r\n{}\r\n").getBytes(UTF_8));
          }
          out.write("PONG\r\n".getBytes(UTF_8));
        }
      }
      return true;
    }
  }
}
