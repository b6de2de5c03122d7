package io.natrium.bench.driver;

import io.natrium.bench.load.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The yardstick for the start of a server: what {@code java -version} costs on this machine. */
public final class BareJvm {

  private static final int RUNS = 10;

  private BareJvm() {}

  /** Milliseconds of CPU time for one run of that executable. Blocks; Linux only. */
  public static double cpuMillis(String java) {
    double before = ServerProcess.self().cpuSecondsOfChildren();
    for (int i = 0; i < RUNS; i++) {
      try {
        new ProcessBuilder(java, "-version")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .onExit()
            .join();
      } catch (IOException failure) {
        throw new UncheckedIOException(java + " does not start", failure);
      }
    }
    return (ServerProcess.self().cpuSecondsOfChildren() - before) * 1000 / RUNS;
  }
}
