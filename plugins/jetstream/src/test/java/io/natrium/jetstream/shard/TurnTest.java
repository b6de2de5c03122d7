package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TurnTest implements Turn.Work {
  private final Turn turn = new Turn(this, Thread::new, true);
  private final AtomicInteger working = new AtomicInteger();
  private final AtomicInteger overlaps = new AtomicInteger();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> fsyncs = new ConcurrentLinkedQueue<>();
  private volatile long delay = 1L << 40;

  @AfterEach
  void close() {
    turn.close();
  }

  private void workAlone() {
    overlaps.addAndGet(working.getAndIncrement());
    Thread.yield();
    working.decrementAndGet();
  }

  @Override
  public boolean round(boolean isGuest) {
    workAlone();
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    if (turn.isOwnThread() && !fsyncs.isEmpty()) {
      turn.leaveFor(fsyncs.remove());
      workAlone();
    }
    return false;
  }

  @Override
  public boolean needsOwnThread() {
    return false;
  }

  @Override
  public long delay() {
    return delay;
  }

  private void execute(Queue<Runnable> queue, Runnable task) {
    queue.add(task);
    if (turn.ask()) {
      turn.hand();
    }
  }

  @Test
  void servesEveryRequestAloneWhileTheOwnThreadComesAndGoes() {
    turn.start();
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      CompletableFuture<Void> synced =
          CompletableFuture.runAsync(Thread::yield, task -> execute(fsyncs, task));
      for (int left = random.nextInt(3); left > 0; left--) {
        CompletableFuture.runAsync(this::workAlone, task -> execute(tasks, task)).join();
        if (turn.ask()) { // as a reader of the cache does
          workAlone();
          turn.release();
        }
      }
      synced.join();
    }
    assertEquals(0, overlaps.get());
  }

  @Test
  void keepsItsTimersWhileAnFsyncStalls() {
    delay = 1_000_000;
    CompletableFuture<Boolean> ranOnStandIn = new CompletableFuture<>();
    fsyncs.add(
        () -> {
          tasks.add(() -> ranOnStandIn.complete(turn.isStandIn())); // without asking for a round
          ranOnStandIn.join();
        });
    turn.start();
    assertTrue(ranOnStandIn.join());
  }
}
