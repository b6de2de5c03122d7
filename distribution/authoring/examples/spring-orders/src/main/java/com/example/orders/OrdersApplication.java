package com.example.orders;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Keeps orders in a key/value bucket. Without {@code natrium.url} the server runs inside. */
@SpringBootApplication
public class OrdersApplication {

  public static void main(String[] arguments) {
    SpringApplication.run(OrdersApplication.class, arguments);
  }

  @Bean
  KeyValue orders(Connection nats) throws IOException, JetStreamApiException {
    nats.keyValueManagement().create(KeyValueConfiguration.builder().name("orders").build());
    return nats.keyValue("orders");
  }
}
