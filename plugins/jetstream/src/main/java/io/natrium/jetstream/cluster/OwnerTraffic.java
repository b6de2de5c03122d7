package io.natrium.jetstream.cluster;

import io.natrium.spi.Registration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Follows which accounts replicate their streams in their own account, and so over their own route
 * (ACC-23). Owner: the control thread.
 */
final class OwnerTraffic {
  private final Node node;
  private final Map<String, Registration> carriers = new HashMap<>();

  OwnerTraffic(Node node) {
    this.node = node;
  }

  /** Takes new streams, reloads and changed tokens into account. */
  void review() {
    Set<String> wanted =
        node.state().accounts().stream()
            .filter(node.local()::carriesOwnTraffic)
            .collect(Collectors.toSet());
    for (String account : Set.copyOf(carriers.keySet())) {
      if (!wanted.contains(account)) {
        carriers.remove(account).close();
      }
    }
    wanted.forEach(account -> carriers.computeIfAbsent(account, this::open));
  }

  private Registration open(String account) {
    return node.local()
        .client(account)
        .map(client -> node.replicas().carryIn(account, client))
        .orElse(null);
  }

  void close() {
    carriers.values().forEach(Registration::close);
  }
}
