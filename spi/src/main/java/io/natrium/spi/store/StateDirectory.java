package io.natrium.spi.store;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.nio.file.Path;

/**
 * The lasting directory that stands for {@code store_dir} in a server without one. Offered as a
 * service by the plugin that keeps the store there. Thread: any.
 *
 * @since 1.5
 */
@Stable
@DoNotImplement
public interface StateDirectory {
  /** The directory, which exists. Keep files in a folder of your own within it. */
  Path path();
}
