package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Opens an archive for {@code natrium store restore}, without a server. The plugin's jar names the
 * class for {@link java.util.ServiceLoader}, and has {@code Natrium-Extends-Command: store} in its
 * manifest.
 */
@Stable
public interface ArchiveOpener {
  /**
   * Opens the store that the options of the command describe. May block.
   *
   * @param workers threads that the store may block
   * @return empty if the options are for another kind of store
   * @throws IOException if they are wrong
   */
  Optional<ArchiveStore> open(Map<String, String> options, ScheduledExecutorService workers)
      throws IOException;
}
