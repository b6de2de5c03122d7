package io.natrium.launcher.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Speaks to systemd for a unit with {@code Type=notify}. Thread: any. */
public final class Systemd {

  private Systemd() {}

  /**
   * Reports that the server accepts clients, if systemd waits for that. Blocks until systemd has
   * read it. The program {@code systemd-notify} sends the report, because the JDK has no datagram
   * sockets in the file system.
   *
   * @throws IOException if that program is missing or fails
   */
  public static void reportReady() throws IOException {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    Process notify =
        new ProcessBuilder("systemd-notify", "--ready").redirectErrorStream(true).start();
    String output = new String(notify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (ExitStatus.of(notify) != 0) {
      throw new IOException(output.strip());
    }
  }
}
