package io.natrium.kernel.plugin.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ControlThreadTest {

  private static final Duration WAIT = Duration.ofSeconds(30);

  @Test
  void shouldNotRunACallbackThatIsCancelledBeforeItBegins() throws Exception {
    try (ThreadSpawner spawner = new ThreadSpawner()) {
      ControlThread control =
          new ControlThread("alpha", getClass().getClassLoader(), new PluginMeter(), spawner);
      CountDownLatch busy = new CountDownLatch(1);
      control.begin(
          "earlier",
          () -> {
            busy.countDown();
            return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
          });
      busy.await();
      AtomicBoolean started = new AtomicBoolean();
      ControlThread.Pending<Boolean> start = control.begin("start", () -> started.getAndSet(true));

      assertThrows(PluginCallFailed.class, () -> start.takeOrCancel("shutdown"));

      assertFalse(control.call("later", WAIT, started::get));
      control.end(WAIT);
    }
  }

  @Test
  void shouldRestOnlyIfAllowedAndComeBackForTheNextCallback() throws Exception {
    try (ThreadSpawner spawner = new ThreadSpawner()) {
      ClassLoader loader = getClass().getClassLoader();
      ControlThread keeping = new ControlThread("foreign", loader, new PluginMeter(), spawner);
      ControlThread resting = new ControlThread("own", loader, new PluginMeter(), spawner);
      resting.restWhenIdle();
      Thread kept = keeping.call("start", WAIT, Thread::currentThread);
      Thread first = resting.call("start", WAIT, Thread::currentThread);
      first.join(WAIT.toMillis());
      assertFalse(first.isAlive());

      assertSame(kept, keeping.call("stop", WAIT, Thread::currentThread));
      assertTrue(resting.call("stop", WAIT, resting::isCurrent));
      assertEquals(List.of(), keeping.end(WAIT));
      assertEquals(List.of(), resting.end(WAIT));
      assertThrows(PluginCallFailed.class, () -> resting.call("late", WAIT, () -> true));
    }
  }
}
