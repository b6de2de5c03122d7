package io.natrium.launcher;

import io.natrium.launcher.cache.Training;
import io.natrium.launcher.os.ProcessExit;

/** The entry of the distribution's start script. */
public final class Main {
  private Main() {}

  /** Runs a server, or what else the arguments ask for, and ends the JVM. */
  public static void main(String[] arguments) {
    // By default the JDK withholds a proxy's Basic credentials from CONNECT. It reads this once.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    String[] restored = Secrets.restore(arguments, System.getenv());
    if (String.join(" ", restored).indexOf('\uFFFD') >= 0) {
      System.err.println(
          "An argument is misread: it is not valid UTF-8, or Java runs without a UTF-8 locale such as LC_ALL=C.UTF-8");
    }
    int status = new Launcher(new Servers(), System.out, System.err).run(restored);
    if (Training.wanted()) {
      System.exit(status); // which writes the archive, and takes its time
    }
    ProcessExit.exit(status);
  }
}
