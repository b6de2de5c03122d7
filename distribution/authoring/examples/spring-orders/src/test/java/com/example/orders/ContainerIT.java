package com.example.orders;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.testcontainers.NatriumContainer;
import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;

/** The application with a server in a container. */
@EnabledIf(
    value = "com.example.orders.ContainerEngine#hasImage",
    disabledReason = "needs a container engine with the image natrium")
@SpringBootTest
class ContainerIT {

  @ServiceConnection
  static final NatriumContainer NATRIUM =
      new NatriumContainer("natrium")
          .withJetStream()
          .withUser("orders", "secret")
          .withConfig("server_name: boxed")
          .withPlugin(Path.of("../hello-plugin/target/hello-plugin-1.0.0.jar"));

  @Test
  void keepsAnOrder(@Autowired Connection nats, @Autowired KeyValue orders) throws Exception {
    orders.put("1", "two teas");

    assertEquals("two teas", orders.get("1").getValueAsString());
    assertEquals("boxed", nats.getServerInfo().getServerName());
  }

  @Test
  void reachesThePlugin(@Autowired Connection nats) throws Exception {
    Message answer = nats.request("hello", new byte[0], Duration.ofSeconds(30));

    assertEquals("Hello from a plugin!", new String(answer.getData(), UTF_8));
  }
}
