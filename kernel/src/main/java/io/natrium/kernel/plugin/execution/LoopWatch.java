package io.natrium.kernel.plugin.execution;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds plugins that keep IO loops from their work. Code of a plugin that runs on the thread of its
 * caller leaves a mark while it does, at which this looks ten times a second. Without such calls it
 * sleeps.
 *
 * <p>A call that takes longer than 100 ms is logged. Its plugin is taken out of service only if the
 * call makes no progress, by the limits of {@link Stall}. A look that comes late does not count,
 * because the whole process stood still, as in a long collection.
 *
 * <p>Thread: one of its own, of normal priority, that exists while there is something to look at.
 */
public final class LoopWatch implements AutoCloseable {

  static final long LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Logger LOG = LoggerFactory.getLogger(LoopWatch.class);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1) / Stall.LOOKS_PER_SECOND;
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int STACK_LINES = 12;
  private static final int MOST_RETURNS = 1024;

  private final BiConsumer<String, String> blame;
  private final ScheduledThreadPoolExecutor timer;
  private final List<InlineCalls> watched = new CopyOnWriteArrayList<>();
  private final Queue<Returned> returns = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waitingReturns = new AtomicInteger();

  /** Guarded by itself. Weak, so that only a call that is still under way keeps its plugin. */
  private final Set<InlineCalls> blamed = Collections.newSetFromMap(new WeakHashMap<>());

  private boolean looking;
  private volatile Thread watcher;

  /** True if another look is sure to come. */
  private volatile boolean alert;

  private long lastPause = System.nanoTime();

  /** A call that took too long and is over. */
  private record Returned(InlineCalls calls, long began, long took) {}

  /**
   * Makes a watch.
   *
   * @param blame told the id of a plugin that is to be taken out of service, and why
   */
  public LoopWatch(ThreadSpawner spawner, BiConsumer<String, String> blame) {
    this.blame = blame;
    this.timer = spawner.timer("natrium-plugin-loops", Thread.NORM_PRIORITY);
  }

  /** Begins to watch a registration whose code may run on the threads of others. Idempotent. */
  public void watch(InlineCalls calls) {
    if (calls.isWatched()) {
      return;
    }
    synchronized (watched) {
      if (calls.isWatched()) {
        return;
      }
      calls.watched();
      watched.add(calls);
      if (!looking && !timer.isShutdown()) {
        looking = true;
        timer.execute(this::keepLooking);
      }
    }
  }

  public void forget(InlineCalls calls) {
    watched.remove(calls);
    wake();
  }

  /** How many threads are still inside the code for which a plugin was blamed. */
  public int threadsHeldBy(String pluginId) {
    synchronized (blamed) {
      return blamed.stream()
          .filter(calls -> calls.pluginId().equals(pluginId))
          .mapToInt(InlineCalls::underWay)
          .sum();
    }
  }

  boolean isAlert() {
    return alert;
  }

  /** Asks for a look. Thread: any. */
  void wake() {
    alert = true;
    LockSupport.unpark(watcher);
  }

  /**
   * The pause stands between the end of an alert and the look, so the look sees the mark of each
   * call that did not wake it.
   */
  private void keepLooking() {
    watcher = Thread.currentThread();
    try {
      while (isNeeded()) {
        alert = false;
        long due = System.nanoTime() + LOOK_NANOS;
        TimeUnit.NANOSECONDS.sleep(LOOK_NANOS);
        boolean again = look(due);
        while (!again && !alert && !watched.isEmpty() && !Thread.currentThread().isInterrupted()) {
          LockSupport.park(this);
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isNeeded() {
    synchronized (watched) {
      looking = !watched.isEmpty() && !timer.isShutdown();
      return looking;
    }
  }

  /** A call took too long; called by whoever made it. */
  void returned(InlineCalls calls, long began, long took) {
    if (waitingReturns.incrementAndGet() > MOST_RETURNS) {
      waitingReturns.decrementAndGet();
      return;
    }
    returns.add(new Returned(calls, began, took));
    wake();
  }

  /** True if a call may still be under way. */
  private boolean look(long due) {
    boolean again = false;
    try {
      long now = System.nanoTime();
      if (now - due > LATE_NANOS) {
        lastPause = now;
        again = true;
      } else {
        for (InlineCalls calls : watched) {
          again |= calls.look(now, this::held);
        }
      }
      drainReturns();
    } catch (RuntimeException e) { // the watch has to go on
      LOG.warn("Looking for plugins that hold loops failed: {}", e.toString());
      again = true;
    }
    return again;
  }

  private void held(InlineCalls calls, Thread thread, long began, Stall stall, boolean first) {
    String stack = first ? Failures.stack(thread, STACK_LINES) : "";
    // If the call has returned meanwhile, the stack is that of the loop's next task.
    if (first && calls.isUnderWay(thread, began)) {
      LOG.warn(
          "Plugin {} holds thread {} in {}; it stands at\n{}",
          calls.pluginId(),
          thread.getName(),
          calls.what(),
          stack);
    }
    Optional<String> excess = stall.look(waits(thread), RunningTime.cpuTime(thread));
    // The thread may have returned since the look, and may wait for its next task now.
    if (excess.isPresent() && calls.isUnderWay(thread, began) && !calls.isRevoked()) {
      calls.meter().heldLoop();
      calls.revoke();
      synchronized (blamed) {
        blamed.add(calls);
      }
      blame.accept(
          calls.pluginId(),
          "%s held the IO thread %s and %s without progress; inline code must not block"
              .formatted(calls.what(), thread.getName(), excess.get()));
    }
  }

  /** Whether a thread sleeps, or waits for anything but a lock. */
  private static boolean waits(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    Thread.State state = thread.getState();
    boolean isAtLock =
        blocker != null && blocker.getClass().getEnclosingClass() == ReentrantLock.class;
    return !isAtLock
        && blocker == LockSupport.getBlocker(thread)
        && (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING);
  }

  private void drainReturns() {
    for (Returned one = returns.poll(); one != null; one = returns.poll()) {
      waitingReturns.decrementAndGet();
      if (!one.calls.isRevoked() && one.began - lastPause > 0) {
        one.calls.meter().heldLoop();
        LOG.warn(
            "Plugin {} held an IO thread for {} ms in {}",
            one.calls.pluginId(),
            TimeUnit.NANOSECONDS.toMillis(one.took),
            one.calls.what());
      }
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
