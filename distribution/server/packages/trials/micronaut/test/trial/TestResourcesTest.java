package trial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micronaut.nats.annotation.NatsClient;
import io.micronaut.nats.annotation.NatsListener;
import io.micronaut.nats.annotation.Subject;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import org.junit.jupiter.api.Test;

@MicronautTest
class TestResourcesTest {

  @NatsClient
  interface Orders {
    @Subject("orders")
    String place(String order);
  }

  @NatsListener
  static class Packer {
    @Subject("orders")
    public String pack(String order) {
      return "packed " + order;
    }
  }

  @Test
  void answersARequest(Orders orders) {
    assertEquals("packed two teas", orders.place("two teas"));
  }
}
