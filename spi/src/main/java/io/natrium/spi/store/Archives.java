package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.util.Optional;

/** The service of a plugin that offers archives to JetStream. Thread: any. */
@Stable
@FunctionalInterface
public interface Archives {
  /** The archive with a name, as it is configured now. Called for each request; must not block. */
  Optional<Archive> find(String name);
}
