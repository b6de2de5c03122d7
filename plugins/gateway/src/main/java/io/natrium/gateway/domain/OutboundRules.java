package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Applies the rules of domains to one outbound connection. Owned by its loop; any thread may call
 * {@link #allows}.
 */
public final class OutboundRules {
  private final Domains domains;
  private final String cluster;
  private final HeartbeatInterest heartbeats;
  private final Runnable onChange;

  /**
   * Whether the other cluster keeps MQTT sessions in this domain. Otherwise it gets no deliveries
   * of MQTT, because its own sessions and groups may have the same names.
   */
  private volatile boolean usesOurSessions;

  /** Takes what runs when interest changes the answers of {@link #allows}. */
  public OutboundRules(Domains domains, String cluster, Runnable onChange) {
    this.domains = domains;
    this.cluster = cluster;
    this.heartbeats = domains.interestOf(cluster);
    this.onChange = onChange;
  }

  /** Takes each change of the other cluster's interest. */
  public void interest(String account, byte[] subject, int weight) {
    heartbeats.changed(account, subject, weight);
    if (!usesOurSessions
        && DomainSubjects.begins(DomainSubjects.MQTT_TAKEOVER, subject, 0, subject.length)) {
      String rest = new String(subject, UTF_8).substring(DomainSubjects.MQTT_TAKEOVER.length);
      if (domains.own().stream().anyMatch(domain -> rest.startsWith(domain + '.'))) {
        usesOurSessions = true;
        onChange.run();
      }
    }
  }

  /** Whether messages on a subject may cross. Does not allocate or lock. */
  public boolean allows(byte[] buffer, int offset, int length) {
    if (length == 0 || buffer[offset] != '$' || !domains.foreignClusters().contains(cluster)) {
      return true;
    }
    return DomainSubjects.begins(DomainSubjects.MQTT_DELIVERY, buffer, offset, offset + length)
        ? usesOurSessions
        : !DomainSubjects.isLocal(buffer, offset, offset + length);
  }
}
