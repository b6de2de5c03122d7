package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * What happens to a link whose peer reads too slowly. Immutable.
 *
 * @param deadline how long a write may take, empty for the server's {@code write_deadline}
 * @param closes whether a link that is late is closed though its peer took a part; empty for the
 *     server's {@code write_timeout}
 */
@Stable
public record WriteRule(Optional<Duration> deadline, Optional<Boolean> closes) {

  /** The server's own rules. */
  public static final WriteRule SERVER = new WriteRule(Optional.empty(), Optional.empty());

  public WriteRule {
    Objects.requireNonNull(deadline, "deadline");
    Objects.requireNonNull(closes, "closes");
  }
}
