package io.natrium.leafnode.link;

import io.natrium.spi.session.CloseReason;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open leaf node connections of both sides. Thread: any. */
public final class LeafTable {

  private final Set<LeafConnection> open = ConcurrentHashMap.newKeySet();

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
