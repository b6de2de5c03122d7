package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.LocalClient;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Sessions;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers requests as the router would have without the plugin's subscription. Thread: any. */
final class Refusals implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

  private final Sessions sessions;
  private final Map<String, InternalClient> clients = new HashMap<>();

  Refusals(Sessions sessions) {
    this.sessions = sessions;
  }

  /**
   * Says "no responders", unless another subscriber may have taken the request.
   *
   * @param own 1 if the router still has the slot, else 0
   */
  void refuse(Slot slot, Message request, int own) {
    if (request.replyLength() > 0
        && client(slot.account()) instanceof LocalClient client
        && (slot.isQueue() || client.receivers(request.subject()) <= own)) {
      client.publish(Message.noResponders(request));
    }
  }

  /** The sender has chosen the reply subject, so the answer has none of the server's rights. */
  private synchronized @Nullable InternalClient client(String account) {
    try {
      return clients.computeIfAbsent(account, name -> sessions.onBehalf(name, "paused plugin"));
    } catch (IllegalArgumentException removed) {
      LOG.debug("The account of a request that has waited is gone", removed);
      return null;
    }
  }

  /** Frees the clients. A later refusal opens another. */
  @Override
  public synchronized void close() {
    clients.values().forEach(InternalClient::close);
    clients.clear();
  }
}
