package io.natrium.tcp.netty;

/**
 * How the loops of a transport are made.
 *
 * @param loops how many loops, 0 for one per processor as far as the memory allows
 * @param nativeIo whether epoll is used where the platform has it
 */
public record LoopOptions(int loops, boolean nativeIo) {

  private static final int MAX_LOOPS = 1024;

  /**
   * A loop has buffers of its own, and each of its reads may need a few times the largest message.
   * A small container on a large node sees all cores of the node.
   */
  private static final long HEAP_PER_LOOP = 16 << 20;

  public LoopOptions {
    if (loops < 0 || loops > MAX_LOOPS) {
      throw new IllegalArgumentException("loops " + loops + " is not in 0.." + MAX_LOOPS);
    }
  }

  /** One loop per processor, native where possible. */
  public static LoopOptions defaults() {
    return new LoopOptions(0, true);
  }

  /** The number of loops on a machine, with a memory budget of so many bytes. */
  int count(int processors, long heap) {
    return loops > 0 ? loops : (int) Math.min(processors, fitting(heap));
  }

  /** The number of loops for which a memory budget of so many bytes has room. */
  static long fitting(long heap) {
    return Math.max(2, heap / HEAP_PER_LOOP);
  }
}
