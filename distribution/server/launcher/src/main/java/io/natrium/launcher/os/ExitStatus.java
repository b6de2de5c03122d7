package io.natrium.launcher.os;

import java.io.IOException;

/** Waits for a child on the caller's thread; {@link Process#onExit} needs the common pool. */
public final class ExitStatus {
  private ExitStatus() {}

  /** Blocks until the process has ended. */
  public static int of(Process process) throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for process " + process.pid(), interrupted);
    }
  }
}
