package io.natrium.kernel.plugin.pause;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Sessions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PluginPauseTest {
  @Test
  void shouldEndByItselfAtItsLimit() throws Exception {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      HeapMeter none = MemoryBudget.of(1 << 20).meter("none", HeapMeter.Kind.EACH, 0);
      Sessions sessions =
          (Sessions)
              Proxy.newProxyInstance(
                  Sessions.class.getClassLoader(),
                  new Class<?>[] {Sessions.class},
                  InvocationHandler::invokeDefault);
      PluginPause pause = new PluginPause("slow", sessions, none, Duration.ofMillis(20), timer);
      AtomicInteger closed = new AtomicInteger();
      pause.begin();
      pause.keep(closed::incrementAndGet).close();

      pause.whenOver().toCompletableFuture().get(30, TimeUnit.SECONDS);

      assertFalse(pause.isOn());
      assertEquals(1, closed.get());
    } finally {
      timer.shutdown();
    }
  }
}
