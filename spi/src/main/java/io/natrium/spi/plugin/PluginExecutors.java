package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.memory.MemoryBudget;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * The only source of threads for a plugin. All are daemons, carry the plugin's id in their name,
 * have its class loader as context, and are joined when it stops; one that does not end is
 * reported.
 */
@Stable
@DoNotImplement
public interface PluginExecutors {

  /** Runs tasks one after another, in order, on a thread of the plugin. */
  Executor serial(String name);

  /**
   * Runs tasks one after another, in order, on the threads of a pool: thousands of streams or
   * sessions need no thread each.
   */
  Executor strand(Executor pool);

  /**
   * A pool for work that may block, with timers. It starts its threads as they are needed, and ends
   * idle ones.
   */
  ScheduledExecutorService pool(String name, int threads);

  /**
   * A pool for work that mostly waits for other hosts. Each task gets a thread at once, up to the
   * maximum, and idle threads end.
   */
  default Executor elastic(String name, int maxThreads) {
    return pool(name, maxThreads);
  }

  /**
   * How many threads suit a {@link #pool} that checks passwords or signatures: a quarter of the
   * processors as far as the heap allows, and at least two. Since SPI 1.4.
   */
  default int loginThreads() {
    return LoginThreads.of(Runtime.getRuntime().availableProcessors(), maxHeap());
  }

  /** For libraries that start threads by themselves. */
  ThreadFactory threads(String name);

  /**
   * The time of day. A test can replace it, together with {@link #nanoTime} and the timers of
   * pools.
   */
  default InstantSource clock() {
    return InstantSource.system();
  }

  /** Nanoseconds for measuring intervals, as {@link System#nanoTime}. */
  default long nanoTime() {
    return System.nanoTime();
  }

  /**
   * The heap that the server may use. What the plugin counts there is given back when its threads
   * end. Since SPI 1.1, and stable since 1.3.
   */
  default MemoryBudget memory() {
    return MemoryBudget.of(MemoryBudget.ofJvm().total());
  }

  /**
   * The bytes of heap that the server may use, by which a plugin can size its buffers. Since SPI
   * 1.2.
   */
  default long maxHeap() {
    return memory().total();
  }
}
