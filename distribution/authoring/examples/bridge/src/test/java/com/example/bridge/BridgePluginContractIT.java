package com.example.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;

class BridgePluginContractIT extends PluginContractTest {
  @Override
  protected String configuration() {
    return "plugins { bridge { listen: '127.0.0.1:0', token: secret } }";
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  @Override
  protected void use(NatsServer server) throws IOException {
    try (Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(),
            URI.create(server.ports().of("bridge").get(0)).getPort())) {
      socket.getOutputStream().write("HELLO other secret\r\nWANT $G a 1\r\n".getBytes(UTF_8));
      assertEquals("HELLO", new String(socket.getInputStream().readNBytes(5), UTF_8));
    }
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(""),
        ConfigCase.refused(
            "plugins { bridge {\n  token: ''\n} }",
            "2:3: token needs up to 256 ASCII characters without spaces"));
  }
}
