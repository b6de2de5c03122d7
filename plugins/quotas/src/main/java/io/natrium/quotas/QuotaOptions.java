package io.natrium.quotas;

import java.time.Duration;
import java.util.List;

/**
 * The block {@code plugins.quotas}. Immutable.
 *
 * @param slowFor how long a client over a rate is slowed before its messages are refused
 * @param exempt subjects with wildcards whose messages do not count
 * @param quotas in the order of the file
 */
record QuotaOptions(Duration slowFor, List<String> exempt, List<Quota> quotas) {

  static final QuotaOptions DEFAULTS =
      new QuotaOptions(Duration.ofSeconds(5), List.of(), List.of());
}
