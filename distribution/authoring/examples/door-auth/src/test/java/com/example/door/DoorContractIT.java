package com.example.door;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.PluginContractTest;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

class DoorContractIT extends PluginContractTest {

  @Override
  protected void use(NatsServer server) throws IOException {
    assertEquals("PONG", logIn(server, "alice", "wonder"));
    assertEquals("-ERR 'Authorization Violation'", logIn(server, "alice", "blunder"));
    assertEquals("-ERR 'Authorization Violation'", logIn(server, "bob", "wonder"));
  }

  private static String logIn(NatsServer server, String user, String password) throws IOException {
    try (InProcessConnection client = server.connect()) {
      BufferedReader answers = new BufferedReader(new InputStreamReader(client.input(), UTF_8));
      assertTrue(answers.readLine().startsWith("INFO "));
      String connect =
          "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"" + password + "\"}\r\n";
      client.output().write((connect + "PING\r\n").getBytes(UTF_8));
      client.output().flush();
      return answers.readLine();
    }
  }
}
