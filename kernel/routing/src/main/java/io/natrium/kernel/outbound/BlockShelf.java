package io.natrium.kernel.outbound;

/** Unused blocks of one size, warm ones first. Thread: any, under a short lock. */
final class BlockShelf {

  private final int most;
  private Block top;
  private int count;

  /** The fewest unused blocks since {@link #unused}. */
  private int fewest;

  BlockShelf(int most) {
    this.most = most;
  }

  synchronized Block take() {
    Block block = top;
    if (block != null) {
      top = block.next;
      block.next = null;
      count--;
      if (count < fewest) {
        fewest = count;
      }
    }
    return block;
  }

  /** False if there are enough. */
  synchronized boolean give(Block block) {
    if (count == most) {
      return false;
    }
    block.next = top;
    top = block;
    count++;
    return true;
  }

  /** The number of blocks not needed since the last call. */
  synchronized int unused() {
    int unused = fewest;
    fewest = count;
    return unused;
  }
}
