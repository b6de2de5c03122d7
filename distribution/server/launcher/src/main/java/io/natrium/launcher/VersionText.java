package io.natrium.launcher;

import io.natrium.kernel.Version;

/** What {@code --version} and {@code --help} say of versions. */
final class VersionText {
  private VersionText() {}

  /**
   * The level that clients and scripts look for, in the words of nats-server and in one line: some
   * take the first line, others the last.
   */
  static String level() {
    return "nats-server: v" + Version.LEVEL + "\n";
  }

  /** What runs: the end of the help and of {@code natrium version}. */
  static String build() {
    String commit = Version.commit().isEmpty() ? "" : "commit " + Version.commit() + ", ";
    return "Natrium %s (%snats-server %s, Java %s)\n"
        .formatted(Version.build(), commit, Version.LEVEL, System.getProperty("java.version"));
  }
}
