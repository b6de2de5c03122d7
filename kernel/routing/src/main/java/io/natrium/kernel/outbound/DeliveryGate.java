package io.natrium.kernel.outbound;

/** Decides whether a subscription takes a message. Guarded by the lock of its buffer. */
public abstract class DeliveryGate {

  /** The gate that counts; subscriptions with a common limit share it. */
  private final DeliveryGate counter;

  private boolean closed;
  private long delivered;
  private long max;

  /** Makes a gate; one that shares another's limit is in the same buffer. */
  protected DeliveryGate(DeliveryGate shared) {
    this.counter = shared == null ? this : shared.counter;
  }

  /** Counts how many of some messages may be delivered. */
  final int admit(int offered) {
    DeliveryGate all = counter;
    if (closed || all.closed) {
      return 0;
    }
    int admitted = all.max == 0 ? offered : (int) Math.min(offered, all.max - all.delivered);
    all.delivered += admitted;
    if (all.max != 0 && all.delivered >= all.max) {
      all.closed = true;
    }
    return admitted;
  }

  /** Counts messages if all may be delivered; else counts none and gives false. */
  final boolean admitAll(int offered) {
    DeliveryGate all = counter;
    if (closed || all.closed || all.max != 0) {
      return false;
    }
    all.delivered += offered;
    return true;
  }

  final boolean exhausted() {
    return counter.max != 0 && counter.delivered >= counter.max;
  }

  final boolean limited() {
    return counter.max != 0;
  }

  final boolean closedGate() {
    return closed || counter.closed;
  }

  final void shut() {
    closed = true;
  }

  final long deliveredCount() {
    return counter.delivered;
  }

  /** 0 for no limit. */
  final long most() {
    return counter.max;
  }

  /** Sets a limit; false if it is reached and the gate is now shut. */
  final boolean limit(long newMax) {
    if (newMax > counter.delivered) {
      counter.max = newMax;
      return true;
    }
    counter.closed = true;
    return false;
  }
}
