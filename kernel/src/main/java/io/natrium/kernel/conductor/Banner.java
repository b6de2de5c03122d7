package io.natrium.kernel.conductor;

import io.natrium.kernel.Version;
import io.natrium.spi.plugin.ServerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first lines of the log: who the server is, and what its resources allow. Thread: any. */
final class Banner {
  private static final Logger LOG = LoggerFactory.getLogger(Banner.class);
  private static final String OPEN_FILES = "Max open files";
  private static final int MIB = 1 << 20;

  private Banner() {}

  static void log(ServerIdentity server, long heap, long outboundBudget) {
    LOG.info("Starting nats-server");
    LOG.info("  Version:  {}", Version.LEVEL);
    LOG.info("  Natrium:  {}", server.build());
    LOG.info("  Git:      [{}]", server.commit().isEmpty() ? "not set" : server.commit());
    LOG.info("  Java:     {}", Runtime.version());
    LOG.info("  Name:     {}", server.name());
    LOG.info("  ID:       {}", server.id());
    LOG.info("  Heap:     {} MB for connections, subscriptions and streams in memory", heap / MIB);
    LOG.info("  Buffers:  {} MB for pending messages of all connections", outboundBudget / MIB);
    logDescriptors();
  }

  /** Asks Linux, because the JVM's management beans would slow down the start. */
  private static void logDescriptors() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
        if (line.startsWith(OPEN_FILES)) {
          String limit = line.substring(OPEN_FILES.length()).strip().split(" ", 2)[0];
          LOG.info("  Files:    {} descriptors; each connection takes one", limit);
        }
      }
    } catch (IOException otherSystem) {
      LOG.debug("The system does not tell its limit of descriptors: {}", otherSystem.toString());
    }
  }
}
