package io.natrium.kernel.link;

import io.natrium.kernel.memory.Charge;
import io.natrium.kernel.memory.Shortage;
import io.natrium.kernel.session.InputBudget;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.jspecify.annotations.NullMarked;

/**
 * The heap of the links to other servers. All count, but only leaf nodes that connect to this
 * server are refused: the cluster needs the others, and the configuration bounds their number.
 * Thread: any.
 */
@NullMarked
final class LinkBudget {

  /** Bytes of an idle link beside its interest and its login, roughly. */
  static final int LINK_BYTES = 10 << 10;

  private static final String SHARE = "links";

  private final HeapMeter links;
  private final HeapMeter input;
  private final Shortage shortage;

  LinkBudget(MemoryBudget memory) {
    links = memory.meter(SHARE, HeapMeter.Kind.LASTING, memory.total() / 2);
    input = InputBudget.meterOf(memory);
    shortage = new Shortage(SHARE, links);
  }

  /** For the link itself. */
  Charge link() {
    return new Charge(links);
  }

  /** For the unfinished frame of a link that is never paused. */
  Charge input() {
    return new Charge(input);
  }

  /** Whether a leaf node, which is counted already, may stay. */
  boolean admitsLeafNode() {
    boolean admits = links.free() >= 0;
    if (!admits) {
      shortage.warn("new leaf nodes are refused");
    }
    return admits;
  }
}
