package io.natrium.system.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SystemThreadTest {

  @Test
  void shouldDropEventsBeyondItsBoundButNoDelivery() throws Exception {
    SystemThread thread = new SystemThread(Executors.newSingleThreadScheduledExecutor());
    CompletableFuture<Void> flooded = new CompletableFuture<>();
    CompletableFuture<Integer> delivered = new CompletableFuture<>();
    AtomicInteger events = new AtomicInteger();
    try {
      thread.later(flooded::join, 0);
      for (int i = 0; i < 20_000; i++) {
        thread.execute(events::incrementAndGet);
      }
      thread.deliver(() -> delivered.complete(events.get()));
      flooded.complete(null);
      assertEquals(16_384, delivered.get(30, TimeUnit.SECONDS));
    } finally {
      thread.close();
    }
  }
}
