package io.natrium.kernel.plugin.execution;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which the callbacks of one plugin run, one after another. It belongs to the plugin
 * and ends with it, because a thread local left on a kernel thread would pin the plugin's classes.
 *
 * <p>A callback that overruns its deadline is abandoned: its thread is interrupted and another
 * takes over the queue, so that the plugin can still be taken apart.
 *
 * <p>Thread: {@link #call} from the thread that runs the host's operations, {@link #post} from any.
 */
public final class ControlThread {

  private static final Logger LOG = LoggerFactory.getLogger(ControlThread.class);
  private static final int STACK_LINES = 24;
  private static final Runnable END = () -> {};

  /** Changes under the lock: between the first two, and from either to the last. */
  private enum Life {
    WORKING,
    /** Has no thread until the next callback. */
    RESTING,
    ENDED
  }

  private final String pluginId;
  private final PluginMeter meter;
  private final ThreadSpawner spawner;
  private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final List<Thread> abandoned = new ArrayList<>();
  private ClassLoader context;
  private int threads;
  private volatile Life life = Life.WORKING;
  private volatile boolean mayRest;
  private volatile boolean engaged;
  private volatile Thread current;

  public ControlThread(
      String pluginId, ClassLoader context, PluginMeter meter, ThreadSpawner spawner) {
    this.pluginId = pluginId;
    this.context = context;
    this.meter = meter;
    this.spawner = spawner;
    begin();
  }

  private synchronized void begin() {
    if (life == Life.RESTING) {
      life = Life.WORKING;
    }
    threads++;
    String name = "natrium-" + pluginId + "-control-" + threads;
    Thread thread = spawner.make(name, context, this::work);
    current = thread;
    thread.start();
  }

  private void work() {
    while (Thread.currentThread() == current) {
      try {
        Runnable task =
            mayRest ? queue.poll(PluginThreads.IDLE_SECONDS, TimeUnit.SECONDS) : queue.take();
        if (task == END || task == null && rests()) {
          return;
        }
        if (task != null) {
          task.run();
        }
      } catch (InterruptedException e) {
        LOG.trace("control thread of plugin {} interrupted", pluginId);
      }
    }
  }

  private synchronized boolean rests() {
    if (life == Life.WORKING && isCurrent() && queue.isEmpty()) {
      life = Life.RESTING;
      return true;
    }
    return false;
  }

  /** Lets the thread end while it is idle, for a plugin that keeps nothing in it. */
  public void restWhenIdle() {
    mayRest = true;
  }

  /**
   * Notes whether a callback may be under way whose end is awaited while others change the server.
   * They must not hand over another one then, which would have to wait for it.
   */
  public void engage(boolean waiting) {
    engaged = waiting;
  }

  public boolean isEngaged() {
    return engaged;
  }

  /** The thread that runs the callbacks now, or has run the last one. */
  public Thread thread() {
    return current;
  }

  /** Whether the caller is the control thread. */
  public boolean isCurrent() {
    return Thread.currentThread() == current;
  }

  /**
   * Runs a callback and waits for it. Must not be called on the control thread.
   *
   * @throws PluginCallFailed if it throws or is not over at the deadline
   */
  public <T> T call(String what, Duration deadline, Callable<T> body) throws PluginCallFailed {
    return begin(what, body).await(deadline);
  }

  /** Hands over a callback that is waited for later. */
  public <T> Pending<T> begin(String what, Callable<T> body) {
    Pending<T> pending = new Pending<>(what);
    if (!enqueue(() -> run(what, body, pending.answer))) {
      String reason = "plugin " + pluginId + " is unloaded";
      pending.answer.completeExceptionally(new PluginCallFailed(reason, false));
    }
    return pending;
  }

  /** A callback that was handed over. Owner: the thread that runs the host's operations. */
  public final class Pending<T> {

    private final String what;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    private Pending(String what) {
      this.what = what;
    }

    /** Waits, and abandons the thread that overruns. */
    public T await(Duration deadline) throws PluginCallFailed {
      try {
        return RunningTime.await(answer, deadline, current);
      } catch (ExecutionException e) {
        throw new PluginCallFailed(e.getCause().getMessage(), false);
      } catch (TimeoutException e) {
        throw overrun(what, deadline);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new PluginCallFailed("interrupted while waiting for " + what, true);
      }
    }

    /** Completes with the callback, however that ends. */
    public CompletableFuture<?> over() {
      return answer;
    }

    /** Takes the result if there is one, and else abandons the thread, which had its time. */
    public T take(Duration waited) throws PluginCallFailed {
      if (!answer.isDone()) {
        throw overrun(what, waited);
      }
      return await(Duration.ZERO);
    }

    /** Takes the result if there is one, and else abandons the thread without blaming it. */
    public T takeOrCancel(String why) throws PluginCallFailed {
      if (answer.cancel(false)) {
        abandon();
        throw new PluginCallFailed(why, true);
      }
      return await(Duration.ZERO);
    }

    /** Waits and only tells whether it is over; the thread goes on either way. */
    public boolean settled(Duration wait) {
      try {
        answer.get(wait.toNanos(), TimeUnit.NANOSECONDS);
        return true;
      } catch (ExecutionException e) {
        return true;
      } catch (TimeoutException e) {
        return false;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }

  private <T> void run(String what, Callable<T> body, CompletableFuture<T> answer) {
    if (answer.isCancelled()) {
      return; // it has missed the interrupt, and would hold up the next thread
    }
    long began = System.nanoTime();
    try {
      T result = body.call();
      meter.called(began);
      answer.complete(result);
    } catch (Throwable failure) { // code of a plugin: anything may come, and nothing may pass
      meter.called(began);
      meter.failed();
      LOG.debug("plugin {}: {} threw", pluginId, what, failure);
      String text = Failures.describe(failure);
      answer.completeExceptionally(new PluginCallFailed(text, false));
    }
  }

  private void abandon() {
    Thread stuck = current;
    begin();
    abandoned.add(stuck);
    stuck.interrupt();
  }

  private PluginCallFailed overrun(String what, Duration deadline) {
    meter.failed();
    Thread stuck = current;
    String place = Failures.place(stuck.getStackTrace());
    LOG.warn(
        "Plugin {}: {} is not over after {} ms; it stands at\n{}",
        pluginId,
        what,
        deadline.toMillis(),
        Failures.stack(stuck, STACK_LINES));
    abandon();
    String where = place.isEmpty() ? "" : ", it stood" + place;
    return new PluginCallFailed(
        what + " took more than " + deadline.toMillis() + " ms" + where, true);
  }

  /** Runs something later. A failure is counted and logged. */
  public void post(String what, Runnable body) {
    enqueue(
        () -> {
          long began = System.nanoTime();
          try {
            body.run();
          } catch (Throwable failure) { // code of a plugin: anything may come, and nothing may pass
            meter.failed();
            LOG.warn("Plugin {}: {} failed: {}", pluginId, what, Failures.describe(failure));
            LOG.debug("Plugin {}: {} threw", pluginId, what, failure);
          } finally {
            meter.called(began);
          }
        });
  }

  private synchronized boolean enqueue(Runnable task) {
    if (life == Life.RESTING) {
      begin();
    }
    return life != Life.ENDED && queue.add(task);
  }

  /** Whether a callback that overran is still running. */
  public boolean hasStrays() {
    abandoned.removeIf(thread -> !thread.isAlive());
    return !abandoned.isEmpty();
  }

  /**
   * Ends the thread after what is queued.
   *
   * @return the threads that did not end in time, abandoned ones included
   */
  public List<Thread> end(Duration wait) {
    synchronized (this) {
      life = Life.ENDED;
    }
    Thread last = current;
    queue.add(END);
    try {
      last.join(Math.max(1, wait.toMillis()));
      if (last.isAlive()) {
        last.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    abandoned.add(last);
    abandoned.removeIf(thread -> !thread.isAlive());
    current = null;
    context = null;
    return List.copyOf(abandoned);
  }
}
