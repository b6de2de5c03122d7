package io.natrium.kernel.plugin.execution;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class TimerThreadsTest {

  @Test
  void areGoneWhenTheSpawnerIsClosed() throws Exception {
    for (int round = 0; round < 200; round++) {
      Thread thread;
      try (ThreadSpawner spawner = new ThreadSpawner()) {
        ScheduledThreadPoolExecutor timer = spawner.timer("timer", Thread.NORM_PRIORITY);
        thread = timer.submit(Thread::currentThread).get();
        timer.shutdownNow();
      }
      assertFalse(thread.isAlive());
    }
  }
}
