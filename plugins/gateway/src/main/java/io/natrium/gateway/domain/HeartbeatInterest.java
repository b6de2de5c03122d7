package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the domains of a cluster from its interest in the system account, where each server with
 * JetStream subscribes to the heartbeats of its domain. That also works through servers without
 * JetStream. Thread: any, one call after another.
 */
final class HeartbeatInterest {
  private static final byte[] PREFIX = "$JSC.NATRIUM.".getBytes(UTF_8);
  private static final String SUFFIX = ".BEAT";

  private final Set<String> domains = new HashSet<>();
  private final String system;
  private final Consumer<Set<String>> listener;

  HeartbeatInterest(String system, Consumer<Set<String>> listener) {
    this.system = system;
    this.listener = listener;
  }

  /** Takes any change of interest. A cluster keeps its domain while its JetStream is down. */
  void changed(String account, byte[] subject, int weight) {
    if (!DomainSubjects.begins(PREFIX, subject, 0, subject.length) || !account.equals(system)) {
      return;
    }
    String rest = new String(subject, UTF_8).substring(PREFIX.length);
    String domain = rest.endsWith(SUFFIX) ? rest.substring(0, rest.length() - SUFFIX.length()) : "";
    boolean hasChanged =
        weight > 0
            ? Domains.isName(domain)
                && domains.size() < Domains.MAX_PER_CLUSTER
                && domains.add(domain)
            : domains.remove(domain);
    if (hasChanged && !domains.isEmpty()) {
      listener.accept(Set.copyOf(domains));
    }
  }
}
