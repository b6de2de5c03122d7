package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.web.client.RestClient;

/** The application with its embedded server. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
class OrdersTest {
  private final RestClient http;

  OrdersTest(@Value("${local.server.port}") int port) {
    http = RestClient.create("http://127.0.0.1:" + port);
  }

  @Test
  void keepsAnOrderAndCountsIt() {
    http.put().uri("/orders/1").body("two teas").retrieve().toBodilessEntity();

    assertPageHas("/orders/1", "two teas");
    assertPageHas("/actuator/metrics/natrium.jetstream.messages", "\"value\":1.0");
    assertPageHas("/actuator/metrics/natrium.connections", "\"value\":1.0");
    assertPageHas("/actuator/metrics/nats.client.reconnects", "\"value\":0.0");
  }

  @Test
  void isHealthy() {
    assertPageHas("/actuator/health/nats", "UP");
    assertPageHas("/actuator/health/natrium", "UP");
  }

  private void assertPageHas(String path, String text) {
    String page = http.get().uri(path).retrieve().body(String.class);
    assertTrue(page.contains(text), page);
  }
}
