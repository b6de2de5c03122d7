package io.natrium.schemas.validation;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;

/** The time that one validation may take. Owner: the thread that validates. */
final class Budget {

  /** The budget of the running validation, for code that the library gives no context. */
  static final ScopedValue<Budget> CURRENT = ScopedValue.newInstance();

  /** Units of work between two looks at the clock. A unit takes about 10 ns. */
  static final int UNITS_PER_LOOK = 4096;

  /** Before so much work a quick try reads no clock, so that a busy machine does not end it. */
  private static final int FIRST_QUICK_UNITS = 64 << 10;

  private static final int UNITS_PER_KEYWORD = 256;
  private static final long QUICK_NANOS = 1_000_000;
  private static final long FULL_NANOS = 1_000_000_000;

  private final LongSupplier clock;
  private final long deadline;
  private final long keywordUnits;
  private long unitsLeft;
  private boolean isSpent;

  private Budget(LongSupplier clock, long nanos, long firstUnits, long keywordUnits) {
    this.keywordUnits = keywordUnits;
    unitsLeft = firstUnits;
    this.clock = clock;
    deadline = clock.getAsLong() + nanos;
  }

  /** For a thread that others wait for. One keyword may visit the whole document or schema. */
  static Budget quick(int documentBytes, long schemaValues) {
    return new Budget(
        System::nanoTime, QUICK_NANOS, FIRST_QUICK_UNITS, 16 + documentBytes / 2 + schemaValues);
  }

  /** Counts CPU time where the JVM can, so that a busy machine refuses no message. */
  static Budget full() {
    if (ModuleLayer.boot().findModule("java.management").isPresent()) {
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      if (threads.isCurrentThreadCpuTimeSupported() && threads.getCurrentThreadCpuTime() >= 0) {
        return new Budget(
            threads::getCurrentThreadCpuTime, FULL_NANOS, UNITS_PER_LOOK, UNITS_PER_KEYWORD);
      }
    }
    return new Budget(System::nanoTime, FULL_NANOS, UNITS_PER_LOOK, UNITS_PER_KEYWORD);
  }

  /** Counts work, and throws a {@link Rejection} once the time is over. */
  void spend(long units) {
    unitsLeft -= units;
    if (unitsLeft < 0) {
      isSpent |= clock.getAsLong() - deadline > 0;
      if (isSpent) {
        throw new Rejection("its validation takes more than 1 s");
      }
      unitsLeft = UNITS_PER_LOOK;
    }
  }

  void spendKeyword() {
    spend(keywordUnits);
  }

  boolean isSpent() {
    return isSpent;
  }
}
