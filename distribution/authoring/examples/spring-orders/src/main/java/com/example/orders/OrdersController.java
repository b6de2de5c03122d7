package com.example.orders;

import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import java.io.IOException;
import java.util.Optional;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class OrdersController {
  private final KeyValue orders;

  OrdersController(KeyValue orders) {
    this.orders = orders;
  }

  @PutMapping("/orders/{id}")
  void put(@PathVariable String id, @RequestBody String order)
      throws IOException, JetStreamApiException {
    orders.put(id, order);
  }

  @GetMapping(path = "/orders/{id}", produces = "text/plain")
  ResponseEntity<String> get(@PathVariable String id) throws IOException, JetStreamApiException {
    Optional<KeyValueEntry> order = Optional.ofNullable(orders.get(id));
    return ResponseEntity.of(order.map(KeyValueEntry::getValueAsString));
  }
}
