package io.natrium.kernel.options;

import io.natrium.spi.compat.Spi01;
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

  @Deprecated
  public FileOptions withPidFile(String pidFile) {
    return Spi01.with(this, "pidFile", pidFile);
  }

  @Deprecated
  public FileOptions withPortsFileDir(String portsFileDir) {
    return Spi01.with(this, "portsFileDir", portsFileDir);
  }

  @Deprecated
  public FileOptions withStoreDir(String storeDir) {
    return Spi01.with(this, "storeDir", storeDir);
  }
}
