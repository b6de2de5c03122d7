package com.example.extraport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.kernel.NatsServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.List;

/** What every plugin has to keep, with the jar as it is shipped. */
class ExtraPortPluginContractIT extends PluginContractTest {

  private static String listen(String address) {
    return "plugins { extra-port {\n  listen: \"" + address + "\" } }";
  }

  @Override
  protected String configuration() {
    return listen("127.0.0.1:0");
  }

  @Override
  protected void use(NatsServer server) throws IOException {
    URI url = URI.create(server.ports().of("extra-port").get(0));
    try (Socket client = new Socket(url.getHost(), url.getPort())) {
      client.setSoTimeout(30_000);
      var answers = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
      assertTrue(answers.readLine().startsWith("INFO "));
      client
          .getOutputStream()
          .write("CONNECT {}\r\nSUB a 1\r\nPUB a 2\r\nhi\r\n".getBytes(US_ASCII));
      assertTrue(answers.lines().anyMatch("MSG a 1 2"::equals));
    }
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(listen("localhost:4333")),
        ConfigCase.refused(
            listen(":4333"), "2:3: listen needs a host and a port, as in 127.0.0.1:4333"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of(listen("localhost:0"));
  }
}
