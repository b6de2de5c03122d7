package io.natrium.spi.audit;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Passes the events of a plugin on to the observers. Offered by the kernel as a service. Thread:
 * any; never blocks.
 *
 * @since 1.5
 */
@Stable
@DoNotImplement
public interface Audit {

  /** Whether there is an observer, so that an event is worth making. */
  boolean isObserved();

  /** Calls each observer. */
  void report(AuditEvent event);
}
