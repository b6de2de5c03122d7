package io.natrium.testkit;

import io.natrium.kernel.NatsServer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what another thread will bring about. */
public final class Await {

  private static final long LIMIT_SECONDS = 30;

  private Await() {}

  /** Waits until a server has ended all clients. A subscription outlives its socket by a moment. */
  public static void noClients(NatsServer server) {
    until("all clients are gone", () -> server.connections() == 0);
  }

  /**
   * Returns as soon as the condition holds.
   *
   * @throws AssertionError if it does not within half a minute, which no healthy run needs
   */
  public static void until(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("in vain waited " + LIMIT_SECONDS + " s until " + what);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }
}
