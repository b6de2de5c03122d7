package io.natrium.spi.intercept;

import io.natrium.spi.Stable;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;

/**
 * The terms of a limiter that fails closed. Since SPI 1.3.
 *
 * @param accounts the accounts whose clients it may limit, or {@link #EACH_ACCOUNT}; other clients
 *     never wait for it
 * @param deadline for how long after its plugin has stopped publishes wait for its return
 */
@Stable
public record LimiterSpec(Set<String> accounts, Duration deadline) {

  /** Stands for all accounts except the system account. */
  public static final String EACH_ACCOUNT = "*";

  public LimiterSpec {
    accounts = Set.copyOf(accounts);
    Objects.requireNonNull(deadline, "deadline");
  }
}
