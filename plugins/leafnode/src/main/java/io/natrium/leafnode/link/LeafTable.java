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

  /** The hash of an account, which is too slow to compute for each of many connections. */
  String hashOf(String account) {
    return hashes.computeIfAbsent(account, AccountHash::of);
  }

  void opened(LeafConnection connection) {
    open.add(connection);
  }

  void closed(LeafConnection connection) {
    open.remove(connection);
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
