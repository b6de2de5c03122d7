package io.natrium.launcher.memory;

import io.natrium.spi.memory.MemoryBudget;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the heap by a {@link HeapRule}. The serial collector collects the old generation only
 * when the heap may not grow any more, which is at a quarter of the machine's memory: until then
 * what connections leave behind stays, and the pause that ends it takes seconds. G1 needs no help
 * while the server works, but does not shrink the heap of an idle one.
 */
public final class HeapKeeper {

  private static final Logger LOG = LoggerFactory.getLogger(HeapKeeper.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How soon a sentinel is replaced while the JVM collects, in case that it was promoted. */
  private static final long RENEWAL_MILLIS = 100;

  private static final long COMMAND_HEAP = 512L << 20;

  private static final long LONG_PAUSE_MILLIS = 500;

  /** With less alive, a busy machine is the cause of a long pause. */
  private static final long LARGE_STATE = 128L << 20;

  private final HeapRule rule;
  private final LongSupplier activity;
  private final LongSupplier used;
  private final Runnable collection;

  HeapKeeper(long heap, LongSupplier activity, LongSupplier used, Runnable collection) {
    rule = new HeapRule(heap);
    this.activity = activity;
    this.used = used;
    this.collection = collection;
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
    boolean isOnlyIdle = mode.equals("idle");
    if (!isOnlyIdle && !Boolean.parseBoolean(mode)) {
      return;
    }
    HeapKeeper keeper =
        new HeapKeeper(
            heap, activity, HeapKeeper::usedHeap, isOnlyIdle ? System::gc : fullCollection);
    Thread thread =
        new Thread(isOnlyIdle ? keeper::keepLookingForQuiet : keeper::keepLooking, "natrium-heap");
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
    long due = System.nanoTime() + INTERVAL_NANOS;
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
        if (System.nanoTime() - due >= 0) {
          due = System.nanoTime() + INTERVAL_NANOS;
          look();
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private void keepLookingForQuiet() {
    try {
      while (true) {
        TimeUnit.NANOSECONDS.sleep(INTERVAL_NANOS);
        look();
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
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
    if (rule.hasOutgrown(before)) {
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
