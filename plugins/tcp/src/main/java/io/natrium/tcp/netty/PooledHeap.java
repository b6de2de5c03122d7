package io.natrium.tcp.netty;

import io.natrium.spi.memory.HeapMeter;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts the heap that Netty's pool keeps for Java's TLS and for WebSocket compression. The pool
 * grows by megabytes for each loop and tells nobody, so it is read once a second. Owner: the loop
 * that it is given, but any thread may start it.
 */
final class PooledHeap {

  private final HeapMeter meter;
  private final TcpLoop loop;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private long counted;

  PooledHeap(HeapMeter meter, TcpLoop loop) {
    this.meter = meter;
    this.loop = loop;
  }

  /** Begins to count. It starts the loop's thread, which a server without connections lacks. */
  void start() {
    if (!isStarted.get()
        && isStarted.compareAndSet(false, true)
        && ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider pool) {
      countLater(pool);
    }
  }

  private void countLater(ByteBufAllocatorMetricProvider pool) {
    loop.schedule(() -> count(pool), 1, TimeUnit.SECONDS);
  }

  private void count(ByteBufAllocatorMetricProvider pool) {
    long bytes = Math.max(0, pool.metric().usedHeapMemory());
    meter.add(bytes - counted);
    counted = bytes;
    countLater(pool);
  }
}
