package trial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.junit.jupiter.api.Test;

@QuarkusTest
class DevServicesTest {
  @Inject Orders orders;

  @Singleton
  public static class Orders {
    final CompletableFuture<String> first = new CompletableFuture<>();

    @Channel("placed")
    Emitter<String> placed;

    @Incoming("received")
    public void receive(String order) {
      first.complete(order);
    }
  }

  @Test
  void carriesAnOrderThroughAStream() throws Exception {
    orders.placed.send("two teas");

    assertEquals("two teas", orders.first.get(1, TimeUnit.MINUTES));
  }
}
