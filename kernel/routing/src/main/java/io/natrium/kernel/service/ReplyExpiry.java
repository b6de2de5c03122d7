package io.natrium.kernel.service;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Has late replies removed for as long as any reply is awaited. Thread: any. */
final class ReplyExpiry {

  private final BooleanSupplier sweep;
  private final AtomicBoolean due = new AtomicBoolean(true);
  private volatile Executor later = task -> {};

  /** The sweep removes late replies, and says whether others are left. */
  ReplyExpiry(BooleanSupplier sweep) {
    this.sweep = sweep;
  }

  /** Begins with an executor that runs each task after a pause. */
  void begin(Executor afterPause) {
    later = afterPause;
    later.execute(this::run);
  }

  /** Notes that a reply has been added. */
  void awaited() {
    if (!due.get() && due.compareAndSet(false, true)) {
      later.execute(this::run);
    }
  }

  private void run() {
    due.set(false);
    if (sweep.getAsBoolean()) {
      awaited();
    }
  }
}
