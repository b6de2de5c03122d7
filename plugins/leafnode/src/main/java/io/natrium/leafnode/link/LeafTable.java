package io.natrium.leafnode.link;

import io.natrium.spi.session.CloseReason;
import io.natrium.spi.subject.AccountHash;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open leaf node connections of both sides. Thread: any. */
public final class LeafTable {

  private final Set<LeafConnection> open = ConcurrentHashMap.newKeySet();
  private final Map<String, String> hashes = new ConcurrentHashMap<>();

  /** How many established connections the listener has in each account that has any. */
  private final Map<String, Integer> accepted = new ConcurrentHashMap<>();

  /** The hash of an account, which is too slow to compute for each of many connections. */
  String hashOf(String account) {
    return hashes.computeIfAbsent(account, AccountHash::of);
  }

  void opened(LeafConnection connection) {
    open.add(connection);
  }

  void admitted(LeafConnection connection) {
    if (open.contains(connection) && !connection.isSolicited()) {
      accepted.merge(connection.grant().account(), 1, Integer::sum);
    }
  }

  void closed(LeafConnection connection) {
    if (open.remove(connection) && connection.isEstablished() && !connection.isSolicited()) {
      accepted.computeIfPresent(
          connection.grant().account(), (account, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Whether another server has connected to this one in an account. */
  public boolean hasAccepted(String account) {
    return accepted.containsKey(account);
  }

  /** The connections whose handshake is over, oldest first. */
  public List<LeafConnection> established() {
    return open.stream()
        .filter(LeafConnection::isEstablished)
        .sorted(Comparator.comparingLong(LeafConnection::id))
        .toList();
  }

  /** Closes all connections. */
  public void close() {
    open.forEach(connection -> connection.close(CloseReason.SERVER_SHUTDOWN.text()));
  }
}
