package io.natrium.kernel.plugin.execution;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkerPoolTest {
  private static final int MAX = 8;

  private final List<Thread> made = new CopyOnWriteArrayList<>();
  private final WorkerPool pool =
      new WorkerPool(
          MAX,
          body -> {
            Thread thread = new Thread(body);
            made.add(thread);
            return thread;
          });

  @AfterEach
  void end() {
    pool.shutdownNow();
  }

  /** Each task waits for all others, so a thread too few is a timeout. */
  private void runTogether() throws Exception {
    CyclicBarrier all = new CyclicBarrier(MAX);
    Callable<Integer> task = () -> all.await(30, SECONDS);
    for (Future<Integer> result : pool.invokeAll(Collections.nCopies(MAX, task))) {
      result.get();
    }
  }

  @Test
  void startsOneThreadForOneTask() throws Exception {
    assertEquals(List.of(), made);
    pool.submit(() -> {}).get();
    assertEquals(1, made.size());
  }

  @Test
  void growsToItsMaxWhileItsThreadsComeAndGo() throws Exception {
    pool.setKeepAliveTime(1, MILLISECONDS);
    for (int round = 0; round < 100; round++) {
      runTogether();
      made.get(made.size() - 1 - round % MAX).join();
    }
    assertTrue(made.size() > MAX, "no thread has been replaced");
  }

  @Test
  void neverRunsTwoTasksAtOnceWithOneThread() throws Exception {
    WorkerPool single = new WorkerPool(1, Thread::new);
    single.setKeepAliveTime(1, NANOSECONDS);
    AtomicInteger inside = new AtomicInteger();
    Callable<Integer> task =
        () -> {
          int together = inside.incrementAndGet();
          Thread.yield();
          inside.decrementAndGet();
          return together;
        };
    for (int round = 0; round < 1000; round++) {
      for (Future<Integer> together : single.invokeAll(List.of(task, task, task))) {
        assertEquals(1, together.get());
      }
    }
    assertEquals(1, single.getMaximumPoolSize());
    single.shutdown();
  }

  @Test
  void endsIdleThreadsAndKeepsItsTimers() throws Exception {
    pool.setKeepAliveTime(10, MILLISECONDS);
    runTogether();
    assertTrue(pool.schedule(() -> true, 100, MILLISECONDS).get());
    for (Thread thread : made) {
      thread.join();
    }
    assertFalse(made.stream().anyMatch(Thread::isAlive));
    assertEquals(1, pool.getCorePoolSize());
  }
}
