package io.natrium.kernel.plugin.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LoopWatchTest {

  private static final int PATIENCE_SECONDS = 30;

  private final ThreadSpawner spawner = new ThreadSpawner();
  private final BlockingQueue<String> blamed = new LinkedBlockingQueue<>();
  private final LoopWatch watch = new LoopWatch(spawner, (id, why) -> blamed.add(id + ": " + why));
  private final PluginMeter meter = new PluginMeter();
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void close() {
    release.countDown();
    watch.close();
    spawner.close();
  }

  private InlineCalls calls(String id, Predicate<Thread> own) {
    InlineCalls calls = new InlineCalls(id, "its interceptor", meter, watch, own);
    watch.watch(calls);
    return calls;
  }

  private Thread inside(InlineCalls calls, Runnable body) {
    Thread thread =
        new Thread(
            () -> {
              long began = System.nanoTime();
              calls.enter(began);
              body.run();
              calls.leave(began);
            },
            "test-loop");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private void awaitRelease() {
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shouldBlameAPluginThatBlocksALoopWhileItStillDoes() throws InterruptedException {
    InlineCalls calls = calls("slow", thread -> false);
    Thread loop = inside(calls, this::awaitRelease);
    String why = blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals(
        "slow: its interceptor held the IO thread test-loop and waited for 1 s without progress;"
            + " inline code must not block",
        why);
    assertTrue(calls.isRevoked());
    assertEquals(1, meter.loopHolds());
    assertEquals(1, watch.threadsHeldBy("slow"));
    release.countDown();
    loop.join();
    assertEquals(0, watch.threadsHeldBy("slow"));
  }

  @Test
  @Timeout(2 * PATIENCE_SECONDS)
  void shouldSleepWithoutCallsAndWakeForTheNext() throws InterruptedException {
    InlineCalls calls = calls("slow", thread -> false);
    while (Thread.getAllStackTraces().keySet().stream()
        .noneMatch(thread -> LockSupport.getBlocker(thread) == watch)) {
      assertNull(blamed.poll(20, TimeUnit.MILLISECONDS));
    }

    inside(calls, this::awaitRelease);

    assertNotNull(blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  @Tag("long")
  void shouldBlameAPluginThatComputesForLong() throws InterruptedException {
    InlineCalls calls = calls("busy", thread -> false);
    inside(
        calls,
        () -> {
          while (release.getCount() > 0) {
            Thread.onSpinWait();
          }
        });
    String why = blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertTrue(why != null && why.startsWith("busy: "), why);
  }

  @Test
  void shouldLetAPluginDoWhatItLikesOnItsOwnThreads() throws InterruptedException {
    InlineCalls free = calls("free", thread -> true);
    inside(free, this::awaitRelease);
    InlineCalls slow = calls("slow", thread -> false);
    inside(slow, this::awaitRelease);
    String why = blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertTrue(why != null && why.startsWith("slow: "), why);
    assertTrue(blamed.isEmpty());
    assertTrue(!free.isRevoked());
  }

  @Test
  void shouldNotBlameAPluginForAWaitAfterItsCall() throws InterruptedException {
    Thread test = Thread.currentThread();
    long began = System.nanoTime() - 2 * LoopWatch.LIMIT_NANOS;
    CompletableFuture<Void> seen = new CompletableFuture<>();
    CompletableFuture<Void> returned = new CompletableFuture<>();
    // The watch asks whose thread it is after it has seen the call, and before it judges.
    InlineCalls late =
        calls(
            "late",
            thread -> {
              if (Thread.currentThread() != test) {
                seen.complete(null);
                returned.join();
                while (test.getState() == Thread.State.RUNNABLE) {
                  Thread.onSpinWait();
                }
              }
              return false;
            });
    late.enter(began);
    seen.join();
    late.leave(began);
    inside(calls("slow", thread -> false), this::awaitRelease);
    returned.complete(null);

    assertNotNull(blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    assertFalse(late.isRevoked());
  }

  @Test
  void shouldSayNothingOfShortCallsAndForgotten() throws InterruptedException {
    InlineCalls brief = calls("brief", thread -> false);
    inside(brief, () -> {}).join();
    InlineCalls gone = calls("gone", thread -> false);
    watch.forget(gone);
    inside(gone, this::awaitRelease);
    InlineCalls slow = calls("slow", thread -> false);
    inside(slow, this::awaitRelease);
    String why = blamed.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertTrue(why != null && why.startsWith("slow: "), why);
    assertTrue(blamed.isEmpty());
  }
}
