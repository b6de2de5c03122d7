package io.natrium.audit;

import java.time.Duration;
import java.util.Set;

/**
 * The options of {@code plugins.audit}.
 *
 * @param account empty if the plugin is not configured
 * @param replicas of a new stream; 0 for three in a cluster, and one otherwise
 * @param interval over which reads and repeated events are summed
 * @param storeDir the server's, empty if the configuration names none
 */
record AuditOptions(
    String account,
    String stream,
    int replicas,
    Duration maxAge,
    Set<Category> events,
    Duration interval,
    String storeDir) {

  static final AuditOptions DEFAULTS =
      new AuditOptions(
          "",
          "AUDIT",
          0,
          Duration.ofDays(90),
          Set.of(Category.values()),
          Duration.ofMinutes(1),
          "");

  /** The values of {@code events}. */
  enum Category {
    CHANGES,
    LOGINS,
    REFUSALS,
    READS
  }
}
