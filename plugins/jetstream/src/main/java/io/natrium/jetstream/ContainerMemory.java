package io.natrium.jetstream;

import java.util.Optional;

/** The smallest memory limits within which a server stays when all its budgets are full. */
final class ContainerMemory {

  private static final int MIN_ALONE_MIB = 384;
  private static final int MIN_CLUSTERED_MIB = 448;

  private ContainerMemory() {}

  /** Empty if the limit suffices, or if the start script has found none. */
  static Optional<String> warning(boolean isClustered) {
    int min = isClustered ? MIN_CLUSTERED_MIB : MIN_ALONE_MIB;
    return Optional.ofNullable(System.getenv("NATRIUM_CONTAINER_MIB"))
        .filter(mib -> mib.matches("\\d{1,9}") && Integer.parseInt(mib) < min)
        .map(
            mib ->
                "JetStream needs %s MiB of memory%s, and this container has %s MiB; raise its limit, or the server may be killed under load"
                    .formatted(min, isClustered ? " in a cluster" : "", mib));
  }
}
