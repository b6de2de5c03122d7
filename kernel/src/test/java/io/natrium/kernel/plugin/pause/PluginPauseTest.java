package io.natrium.kernel.plugin.pause;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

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
      PluginPause pause = new PluginPause("slow", null, 0, Duration.ofMillis(20), timer);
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
