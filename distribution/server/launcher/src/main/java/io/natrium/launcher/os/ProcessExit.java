package io.natrium.launcher.os;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Ends the process, whatever the shutdown hooks of plugins and libraries do. Thread: any. */
public final class ProcessExit {

  private static final long HOOKS_WITHIN = TimeUnit.SECONDS.toNanos(10);

  private ProcessExit() {}

  /** Runs the shutdown hooks for some seconds at most, and ends. Does not return. */
  public static void exit(int status) {
    Thread guard = new Thread(() -> haltLater(status), "natrium-exit");
    guard.setDaemon(true);
    guard.start();
    System.exit(status);
  }

  private static void haltLater(int status) {
    long end = System.nanoTime() + HOOKS_WITHIN;
    for (long left = HOOKS_WITHIN; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    Runtime.getRuntime().halt(status);
  }
}
