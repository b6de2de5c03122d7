package io.natrium.kernel.session;

import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionSnapshot.Subscribed;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayDeque;
import java.util.List;

/** The connections that closed last, for monitoring; the oldest makes room. Thread: any. */
public final class ClosedConnections {

  private final ArrayDeque<ConnectionSnapshot> latest = new ArrayDeque<>();
  private final HeapMeter heap;
  private int most;

  ClosedConnections(MemoryBudget memory) {
    long max = memory.total() / 32;
    heap = memory.meter("closed_connections", HeapMeter.Kind.CACHE, max);
    heap.onExcess(this::trim);
  }

  /** Bytes of heap that a snapshot takes, roughly. Clients choose the texts. */
  private static long weight(ConnectionSnapshot closed) {
    ClientDescription client = closed.client();
    long weight =
        512L
            + client.name().length()
            + client.language().length()
            + client.version().length()
            + closed.user().length();
    for (Subscribed each : closed.end().orElseThrow().subscriptions()) {
      weight +=
          160L
              + each.subject().length()
              + each.sid().length()
              + (each.queue() == null ? 0 : each.queue().length());
    }
    return weight;
  }

  private synchronized void trim() {
    while (latest.size() > most || (heap.free() < 0 && !latest.isEmpty())) {
      heap.add(-weight(latest.removeFirst()));
    }
  }

  /** Sets how many connections to remember, 0 or less for none. */
  public synchronized void remember(int connections) {
    most = Math.max(0, connections);
    trim();
  }

  synchronized void add(ConnectionSnapshot closed) {
    if (most == 0) {
      return;
    }
    latest.addLast(closed);
    heap.add(weight(closed));
    trim();
  }

  /** The remembered connections in the order in which they closed. */
  public synchronized List<ConnectionSnapshot> all() {
    return List.copyOf(latest);
  }
}
