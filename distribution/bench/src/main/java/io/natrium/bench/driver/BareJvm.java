package io.natrium.bench.driver;

import io.natrium.bench.load.ServerProcess;
import java.io.IOException;

/** The yardstick for the start of a server: what {@code java -version} costs on this machine. */
public final class BareJvm {

  private static final int RUNS = 30;

  private BareJvm() {}

  /** Milliseconds of CPU time for one run of that executable. Blocks; Linux only. */
  public static double cpuMillis(String java) throws IOException {
    double before = ServerProcess.self().cpuSecondsOfChildren();
    for (int i = 0; i < RUNS; i++) {
      new ProcessBuilder(java, "-version")
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start()
          .onExit()
          .join();
    }
    return (ServerProcess.self().cpuSecondsOfChildren() - before) * 1000 / RUNS;
  }
}
