package io.natrium.kernel.monitor;

import io.natrium.kernel.session.Session;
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

  ConnectionSums(Collection<Session> sessions) {
    sessions.forEach(this::add);
  }

  private void add(Session session) {
    messagesIn += session.messagesIn();
    bytesIn += session.bytesIn();
    messagesOut += session.outbound().messages();
    bytesOut += session.outbound().bytes();
    pending += session.outbound().pendingLately();
    subscriptions += session.subscriptionCount();
  }

  /** Writes the sums under the names that {@code CONNZ} has for each connection. */
  void write(JsonOut out) {
    out.beginObject().name("pending_bytes").value(pending);
    out.name("in_msgs").value(messagesIn).name("out_msgs").value(messagesOut);
    out.name("in_bytes").value(bytesIn).name("out_bytes").value(bytesOut);
    out.name("subscriptions").value(subscriptions).endObject();
  }
}
