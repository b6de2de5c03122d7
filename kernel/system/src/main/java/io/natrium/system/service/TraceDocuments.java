package io.natrium.system.service;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.system.AccountTable;
import io.natrium.spi.system.AccountView;
import io.natrium.spi.system.CompletedTrace;
import io.natrium.system.monitor.ServerHeader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the traces of messages in the account of the publisher. Keeps the client of the last
 * account, because traces come in numbers. Thread: that of the system account.
 */
final class TraceDocuments {

  private final Function<String, InternalClient> clients;
  private final ServerHeader header;
  private final AccountTable accounts;
  private @Nullable AccountView account;
  private @Nullable InternalClient client;

  TraceDocuments(
      Function<String, InternalClient> clients, ServerHeader header, AccountTable accounts) {
    this.clients = clients;
    this.header = header;
    this.accounts = accounts;
  }

  void publish(CompletedTrace trace) {
    AccountView in = accounts.byName(trace.account()).orElse(null);
    if (in == null) {
      return;
    }
    if (client == null || !in.equals(account)) {
      if (client != null) {
        client.close();
      }
      client = clients.apply(in.name());
      account = in;
    }
    JsonOut out = new JsonOut();
    trace.write(out, header::write);
    client.publish(
        ContentEncoding.accepted(trace.acceptEncoding()).message(trace.destination(), out.bytes()));
  }
}
