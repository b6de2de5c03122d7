package io.natrium.launcher.memory;

import io.natrium.spi.memory.MemoryBudget;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the heap by a {@link HeapRule}. The serial collector collects the old generation only
 * when the heap may not grow any more, which is at a quarter of the machine's memory: until then
 * what connections leave behind stays, and the pause that ends it takes seconds. G1 sizes its heap
 * while the garbage is still in it, so by itself it lets more of it gather each time.
 */
public final class HeapKeeper {

  private static final Logger LOG = LoggerFactory.getLogger(HeapKeeper.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How soon a sentinel is replaced while the JVM collects, in case that it was promoted. */
  private static final long RENEWAL_MILLIS = 100;

  /** A heap that changes by less between two polls is polled less often. */
  private static final long STILL_BYTES = 1 << 20;

  private static final long IDLE_POLL_MILLIS = 500;

  private static final long COMMAND_HEAP = 512L << 20;

  private static final long LONG_PAUSE_MILLIS = 500;

  /** With less alive, a busy machine is the cause of a long pause. */
  private static final long LARGE_STATE = 128L << 20;

  private final HeapRule rule;
  private final LongSupplier activity;
  private final LongSupplier used;
  private final Runnable collection;
  private final BooleanSupplier isNearLimit;
  private long due = System.nanoTime() + INTERVAL_NANOS;

  HeapKeeper(
      HeapRule rule,
      LongSupplier activity,
      LongSupplier used,
      Runnable collection,
      BooleanSupplier isNearLimit) {
    this.rule = rule;
    this.activity = activity;
    this.used = used;
    this.collection = collection;
    this.isNearLimit = isNearLimit;
  }

  /**
   * Keeps a server's heap until the server has ended, if the start script wants that ({@code
   * natrium.heap.keeper}). It takes the calling thread, because a small device has few.
   */
  public static void keep(LongSupplier activity, CompletionStage<?> end) {
    long heap = MemoryBudget.ofJvm().total();
    OptionalLong budget = HeapBudget.ofJvm();
    HeapRule rule = budget.isPresent() ? HeapRule.within(budget.getAsLong()) : new HeapRule(heap);
    work(heap, rule, activity, HeapKeeper::stopAndCollect, end).ifPresent(Runnable::run);
  }

  /** Begins for a command. No client waits for its collections, so it keeps little garbage. */
  public static void beginForCommand() {
    HeapRule rule = new HeapRule(COMMAND_HEAP);
    work(COMMAND_HEAP, rule, System::nanoTime, System::gc, new CompletableFuture<>())
        .ifPresent(
            work -> {
              Thread thread = new Thread(work, "natrium-heap");
              thread.setDaemon(true);
              thread.start();
            });
  }

  private static Optional<Runnable> work(
      long heap,
      HeapRule serialRule,
      LongSupplier activity,
      Runnable fullCollection,
      CompletionStage<?> end) {
    String mode = System.getProperty("natrium.heap.keeper", "");
    LongSupplier used = HeapKeeper::usedHeap;
    if (mode.equals("concurrent")) {
      long young = Long.getLong("natrium.heap.young", 0) << 20;
      HeapKeeper keeper =
          new HeapKeeper(HeapRule.concurrent(heap, young), activity, used, System::gc, () -> false);
      return Optional.of(() -> keeper.keepPolling(end));
    }
    if (!Boolean.parseBoolean(mode)) {
      return Optional.empty();
    }
    BooleanSupplier isNearLimit = ContainerLimit.ofProcess()::isNear;
    HeapKeeper keeper = new HeapKeeper(serialRule, activity, used, fullCollection, isNearLimit);
    return Optional.of(() -> keeper.keepLooking(end));
  }

  /**
   * The start script cannot foresee millions of subscriptions, or a reload that enables JetStream.
   */
  private static void stopAndCollect() {
    long begin = System.nanoTime();
    System.gc();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    if (millis >= LONG_PAUSE_MILLIS && usedHeap() >= LARGE_STATE) {
      LOG.warn(
          "A garbage collection stopped the server for {} ms. With this much state, add -XX:+UseG1GC"
              + " and -XX:+ExplicitGCInvokesConcurrent to conf/jvm.options",
          millis);
    }
  }

  private static long usedHeap() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /**
   * Wakes after each collection, which clears a weak reference, and else once in an interval. A
   * timer alone would wake an idle server, or let a busy one promote gigabytes between two looks.
   */
  void keepLooking(CompletionStage<?> end) {
    ReferenceQueue<Object> cleared = new ReferenceQueue<>();
    Reference<Object> ended = enqueuedAt(end, cleared);
    boolean hasCollected = false;
    try {
      while (true) {
        Reference<Object> sentinel = new WeakReference<>(new Object(), cleared);
        long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime()) + 1);
        Reference<?> woken = cleared.remove(hasCollected ? Math.min(left, RENEWAL_MILLIS) : left);
        Reference.reachabilityFence(sentinel);
        if (woken == ended) {
          return;
        }
        hasCollected = woken != null;
        if (hasCollected) {
          lookAfterCollection();
        }
        lookIfDue();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** For G1, which under load may promote a sentinel instead of clearing it. */
  void keepPolling(CompletionStage<?> end) {
    ReferenceQueue<Object> ended = new ReferenceQueue<>();
    enqueuedAt(end, ended);
    long former = 0;
    try {
      while (true) {
        long now = used.getAsLong();
        boolean isStill = Math.abs(now - former) < STILL_BYTES;
        if (ended.remove(isStill ? IDLE_POLL_MILLIS : RENEWAL_MILLIS) != null) {
          return;
        }
        former = now;
        lookAfterCollection();
        lookIfDue();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static Reference<Object> enqueuedAt(
      CompletionStage<?> end, ReferenceQueue<Object> queue) {
    Reference<Object> signal = new WeakReference<>(HeapKeeper.class, queue);
    end.whenComplete((result, failure) -> signal.enqueue());
    return signal;
  }

  private void lookIfDue() {
    if (System.nanoTime() - due >= 0) {
      due = System.nanoTime() + INTERVAL_NANOS;
      look();
    }
  }

  void look() {
    long before = used.getAsLong();
    if (rule.isDue(activity.getAsLong(), before)) {
      collect(before);
    }
  }

  void lookAfterCollection() {
    long before = used.getAsLong();
    if (rule.hasOutgrown(before) || (rule.hasGrown(before) && isNearLimit.getAsBoolean())) {
      collect(before);
    }
  }

  private void collect(long before) {
    long begin = System.nanoTime();
    collection.run();
    long after = used.getAsLong();
    rule.collected(after);
    LOG.debug(
        "Collected the heap: {} of {} MiB left, {} ms",
        after >> 20,
        before >> 20,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
  }
}
