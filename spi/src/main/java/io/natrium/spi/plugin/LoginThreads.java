package io.natrium.spi.plugin;

/** The rule of {@link PluginExecutors#loginThreads}. */
final class LoginThreads {

  /** A storm of logins leaves most processors to the clients that are connected. */
  private static final int PROCESSORS_PER_THREAD = 4;

  /** A small container on a large node sees all cores of the node. */
  private static final long HEAP_PER_THREAD = 128 << 20;

  private LoginThreads() {}

  static int of(int processors, long heap) {
    return (int) Math.max(2, Math.min(processors / PROCESSORS_PER_THREAD, heap / HEAP_PER_THREAD));
  }
}
