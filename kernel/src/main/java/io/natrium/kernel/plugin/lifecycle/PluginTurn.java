package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.execution.RunningTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Whose turn it is to change the plugins of a server and their options: one thread has it at a
 * time.
 *
 * <p>An operation gives its turn away while it waits for a plugin to start or to drain, so that one
 * that hangs delays nobody who has nothing to do with it. The plugins it works on stay its own
 * until it is over.
 *
 * <p>Thread: any; {@link #isTaken}, {@link #reserve} and {@link #await} with the turn only.
 */
final class PluginTurn {

  private final ReentrantLock lock = new ReentrantLock(true);
  private final Condition change = lock.newCondition();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Map<Thread, Set<String>> working = new HashMap<>();
  private long begun;

  /** Does something while nobody else changes a plugin. */
  <T> T take(Supplier<T> body) {
    return take(() -> true, body);
  }

  /**
   * Does something while nobody else changes a plugin, once operations have brought about a state
   * of the plugins, or the server ends.
   *
   * @param settled whether that is so; asked with the turn
   */
  <T> T take(BooleanSupplier settled, Supplier<T> body) {
    lock.lock();
    try {
      while (!working.isEmpty() && !isEnding() && !settled.getAsBoolean()) {
        change.awaitUninterruptibly();
      }
      return body.get();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Does an operation, once all with lower numbers have begun, and those that work on the same
   * plugins are over.
   *
   * @param number the operations' own, counted from 0 without a gap
   * @return empty if the server ends, and nothing was done
   */
  <T> Optional<T> work(long number, Supplier<Set<String>> plugins, Supplier<T> body) {
    lock.lock();
    try {
      while (begun < number && !isEnding()) {
        change.awaitUninterruptibly();
      }
      begun = number + 1;
      change.signalAll();
      while (!isEnding() && plugins.get().stream().anyMatch(this::isTaken)) {
        change.awaitUninterruptibly();
      }
      if (isEnding()) {
        return Optional.empty();
      }
      working.put(Thread.currentThread(), new HashSet<>(plugins.get()));
      return Optional.of(body.get());
    } finally {
      working.remove(Thread.currentThread());
      change.signalAll();
      lock.unlock();
    }
  }

  /** Whether another operation works on a plugin. */
  boolean isTaken(String id) {
    Thread self = Thread.currentThread();
    return working.entrySet().stream()
        .anyMatch(other -> other.getKey() != self && other.getValue().contains(id));
  }

  /** Keeps other operations from one more plugin until this one is over. */
  void reserve(String id) {
    Set<String> own = working.get(Thread.currentThread());
    if (own != null) {
      own.add(id);
    }
  }

  /**
   * Waits for something. An operation lets others have their turn meanwhile, and waits no longer
   * once the server ends.
   *
   * @param worker the thread that is waited for, or null
   * @return how long it waited, the limit at most
   */
  Duration await(CompletableFuture<?> what, Duration limit, Thread worker) {
    boolean shared = working.containsKey(Thread.currentThread());
    CompletableFuture<?> over = shared ? CompletableFuture.anyOf(what, end) : what;
    long began = System.nanoTime();
    if (shared) {
      change.signalAll();
      lock.unlock();
    }
    try {
      RunningTime.await(over, limit, worker);
    } catch (ExecutionException failed) {
      return Duration.ZERO; // which is for the caller to find
    } catch (TimeoutException late) {
      return limit;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (shared) {
        lock.lock();
      }
    }
    return Duration.ofNanos(Math.min(limit.toNanos(), System.nanoTime() - began));
  }

  /** Whether the caller is an operation whose waits the shutdown ends. With the turn only. */
  boolean isCutShort() {
    return isEnding() && working.containsKey(Thread.currentThread());
  }

  /** Whether nothing may be started any more. */
  boolean isEnding() {
    return end.isDone();
  }

  /**
   * Lets no operation begin any more, cuts short what those under way wait for, and awaits them.
   */
  void finish() {
    end.complete(null);
    lock.lock();
    try {
      change.signalAll();
      while (!working.isEmpty()) {
        change.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }
}
