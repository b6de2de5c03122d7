package io.natrium.launcher.memory;

import io.natrium.spi.memory.MemoryBudget;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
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

  HeapKeeper(long heap, LongSupplier activity, LongSupplier used, Runnable collection) {
    this(new HeapRule(heap), activity, used, collection, ContainerLimit.ofProcess()::isNear);
  }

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

  /** Begins, if the start script wants it ({@code natrium.heap.keeper}). */
  public static void begin(LongSupplier activity) {
    begin(MemoryBudget.ofJvm().total(), activity, HeapKeeper::stopAndCollect);
  }

  /** Begins for a command. No client waits for its collections, so it keeps little garbage. */
  public static void beginForCommand() {
    begin(COMMAND_HEAP, System::nanoTime, System::gc);
  }

  private static void begin(long heap, LongSupplier activity, Runnable fullCollection) {
    String mode = System.getProperty("natrium.heap.keeper", "");
    Runnable work;
    if (mode.equals("concurrent")) {
      work =
          new HeapKeeper(
                  HeapRule.concurrent(heap),
                  activity,
                  HeapKeeper::usedHeap,
                  System::gc,
                  () -> false)
              ::keepPolling;
    } else if (Boolean.parseBoolean(mode)) {
      work = new HeapKeeper(heap, activity, HeapKeeper::usedHeap, fullCollection)::keepLooking;
    } else {
      return;
    }
    Thread thread = new Thread(work, "natrium-heap");
    thread.setDaemon(true);
    thread.start();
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
  void keepLooking() {
    ReferenceQueue<Object> cleared = new ReferenceQueue<>();

    boolean hasCollected = false;
    try {
      while (true) {
        Reference<Object> sentinel = new WeakReference<>(new Object(), cleared);
        long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime()) + 1);
        hasCollected = cleared.remove(hasCollected ? Math.min(left, RENEWAL_MILLIS) : left) != null;
        Reference.reachabilityFence(sentinel);
        if (hasCollected) {
          lookAfterCollection();
        }
        lookIfDue();
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** For G1, which under load may promote a sentinel instead of clearing it. */
  void keepPolling() {

    long former = 0;
    try {
      while (true) {
        long now = used.getAsLong();
        Thread.sleep(Math.abs(now - former) < STILL_BYTES ? IDLE_POLL_MILLIS : RENEWAL_MILLIS);
        former = now;
        lookAfterCollection();
        lookIfDue();
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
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
