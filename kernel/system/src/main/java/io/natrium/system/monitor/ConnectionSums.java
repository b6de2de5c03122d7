package io.natrium.system.monitor;

import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionView;
import io.natrium.spi.json.JsonOut;
import java.util.Collection;

/** Sums over open connections, which cost far less than their list. Used by one thread. */
final class ConnectionSums {
  long messagesIn;
  long bytesIn;
  long messagesOut;
  long bytesOut;
  private long pending;
  private long subscriptions;

  ConnectionSums(Collection<ConnectionView> sessions) {
    sessions.forEach(this::add);
  }

  private void add(ConnectionView session) {
    ConnectionSnapshot.Counts counts = session.counts();
    messagesIn += counts.messagesIn();
    bytesIn += counts.bytesIn();
    messagesOut += counts.messagesOut();
    bytesOut += counts.bytesOut();
    pending += session.pending();
    subscriptions += session.subscriptions();
  }

  /** Writes the sums under the names that {@code CONNZ} has for each connection. */
  void write(JsonOut out) {
    out.beginObject().name("pending_bytes").value(pending);
    out.name("in_msgs").value(messagesIn).name("out_msgs").value(messagesOut);
    out.name("in_bytes").value(bytesIn).name("out_bytes").value(bytesOut);
    out.name("subscriptions").value(subscriptions).endObject();
  }
}
