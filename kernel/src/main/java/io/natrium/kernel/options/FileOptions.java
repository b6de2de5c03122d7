package io.natrium.kernel.options;

import java.util.Objects;

/**
 * Files the server writes about itself. Immutable.
 *
 * @param pidFile the file for the process id; empty for none
 * @param portsFileDir the folder for the file of bound ports; empty for none
 * @param storeDir the folder for what has to outlive the server; empty for none
 */
public record FileOptions(String pidFile, String portsFileDir, String storeDir) {

  public FileOptions {
    Objects.requireNonNull(pidFile, "pidFile");
    Objects.requireNonNull(portsFileDir, "portsFileDir");
    Objects.requireNonNull(storeDir, "storeDir");
  }

  /** What a server without configuration uses. */
  public static FileOptions defaults() {
    return new FileOptions("", "", "");
  }
}
