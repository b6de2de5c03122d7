package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("slow")
class FirstConnectionTest {

  @ParameterizedTest
  @CsvSource({
    "false,Authentication Timeout,3",
    "true,Secure Connection - TLS Required,3",
    "false,Authorization Violation,1"
  })
  void repeatsOnlyWhatMayHaveBeenTooSlow(boolean isTls, String error, int attempts)
      throws Exception {
    FutureTask<Integer> connections;
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
      connections = new FutureTask<>(() -> refuseAll(server, isTls, error));
      new Thread(connections).start();
      String address = "127.0.0.1:" + server.getLocalPort();
      Run.of(List.of("status", "--from", address, "--to", address), Map.of(), line -> {})
          .expect(1, "cannot connect to the target", isTls ? "SSL" : error);
    }
    assertEquals(attempts, connections.get());
  }

  /** Returns the number of connections once the server is closed. */
  private static int refuseAll(ServerSocket server, boolean isTls, String error)
      throws IOException {
    int count = 0;
    while (true) {
      try (Socket client = server.accept()) {
        count++;
        OutputStream out = client.getOutputStream();
        out.write(("INFO {\"tls_required\":" + isTls + "}\r\n").getBytes(UTF_8));
        if (client.getInputStream().read() >= 0) {
          out.write(("-ERR '" + error + "'\r\n").getBytes(UTF_8));
        }
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (SocketException closedOrReset) {
        if (server.isClosed()) {
          return count;
        }
      }
    }
  }
}
