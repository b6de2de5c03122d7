package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Outbox;
import io.natrium.spi.session.InternalClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What a shard sends with, for each account. Owner: the shard. */
final class Outboxes {

  private final Function<String, InternalClient> clients;
  private final Map<String, Outbox> byAccount = new HashMap<>();

  /** The same as a list, which is walked without allocating. */
  private final List<Outbox> all = new ArrayList<>();

  Outboxes(Function<String, InternalClient> clients) {
    this.clients = clients;
  }

  Outbox of(String account) {
    Outbox known = byAccount.get(account);
    if (known == null) {
      known = new Outbox(clients.apply(account));
      byAccount.put(account, known);
      all.add(known);
    }
    return known;
  }

  /** The publisher of a suspended client frees its buffers when it is flushed. */
  void release(String account) {
    Outbox known = byAccount.get(account);
    if (known != null) {
      known.touch();
    }
  }

  void flush() {
    for (int i = 0; i < all.size(); i++) {
      all.get(i).flush();
    }
  }

  void close() {
    all.forEach(Outbox::close);
  }
}
