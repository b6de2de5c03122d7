package io.natrium.gateway.domain;

import io.natrium.shared.link.ProtocolException;
import io.natrium.spi.Registration;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.plugin.PluginContext;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JetStream domains of this cluster and the others. Two clusters are apart if both have
 * JetStream and share no domain. A cluster has several domains only while its servers change
 * theirs.
 *
 * <p>Thread: any. Its lock may be taken with that of a subscription index, so all effects run on
 * other threads.
 */
public final class Domains implements GatewayDomains {
  static final int MAX_PER_CLUSTER = 16;

  private static final Logger LOG = LoggerFactory.getLogger(Domains.class);
  private static final int MAX_CLUSTERS = 4096;
  private static final Pattern NAME = Pattern.compile("[^\\s.*>]+");

  private final PluginContext context;
  private final Executor thread;
  private final ForeignApis apis;
  private final Map<String, Set<String>> others = new HashMap<>();
  private final Set<Runnable> listeners = new HashSet<>();
  private volatile Set<String> own = Set.of();
  private volatile Set<String> foreign = Set.of();

  /** Takes an executor with one thread. */
  public Domains(PluginContext context, Executor thread) {
    this.context = context;
    this.thread = thread;
    this.apis = new ForeignApis(context.accounts());
  }

  /** Follows the domains of this cluster until the plugin stops. */
  public void start() {
    String system = context.accounts().system();
    HeartbeatInterest heartbeats = new HeartbeatInterest(system, this::setOwn);
    context
        .links()
        .observe(
            LinkRole.GATEWAY,
            system::equals,
            (account, subject, queue, weight) -> heartbeats.changed(account, subject, weight));
  }

  static boolean isName(String domain) {
    return NAME.matcher(domain).matches();
  }

  /** The domains of this cluster; empty without JetStream. */
  public Set<String> own() {
    return own;
  }

  @Override
  public Set<String> foreignClusters() {
    return foreign;
  }

  /** Whether another cluster is known to have JetStream. */
  synchronized boolean hasJetStream(String cluster) {
    return others.containsKey(cluster);
  }

  /** What takes the interest that one connection to another cluster brings. */
  HeartbeatInterest interestOf(String cluster) {
    return new HeartbeatInterest(context.accounts().system(), domains -> set(cluster, domains));
  }

  /**
   * Takes the domains that a server has named in its handshake. One that names none may not have
   * heard its cluster yet.
   *
   * @throws ProtocolException if they are invalid
   */
  public void announced(String cluster, List<String> domains) {
    if (domains.size() > MAX_PER_CLUSTER || !domains.stream().allMatch(Domains::isName)) {
      throw new ProtocolException("INFO names invalid JetStream domains");
    }
    if (!domains.isEmpty()) {
      set(cluster, Set.copyOf(domains));
    }
  }

  /** Runs a listener after each change. It must not block or call back. */
  public synchronized Registration onChange(Runnable listener) {
    listeners.add(listener);
    return () -> forget(listener);
  }

  private synchronized void forget(Runnable listener) {
    listeners.remove(listener);
  }

  private synchronized void setOwn(Set<String> domains) {
    own = domains;
    review();
  }

  private synchronized void set(String cluster, Set<String> domains) {
    if ((others.size() < MAX_CLUSTERS || others.containsKey(cluster))
        && !domains.equals(others.put(cluster, domains))) {
      review();
    }
  }

  private void review() {
    Set<String> apart = new HashSet<>();
    others.forEach(
        (cluster, domains) -> {
          if (!own.isEmpty() && Collections.disjoint(own, domains)) {
            apart.add(cluster);
            if (!foreign.contains(cluster)) {
              LOG.info(
                  "JetStream using domains: local {}, gateway \"{}\" {}", own, cluster, domains);
            }
          }
        });
    foreign = Set.copyOf(apart);
    Set<String> named =
        others.values().stream()
            .flatMap(Set::stream)
            .filter(domain -> !own.contains(domain) && !domain.equals(DomainSubjects.UNNAMED))
            .collect(Collectors.toSet());
    thread.execute(() -> apis.follow(named));
    listeners.forEach(Runnable::run);
  }
}
