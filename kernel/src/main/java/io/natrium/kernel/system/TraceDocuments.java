package io.natrium.kernel.system;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.monitor.ServerHeader;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import java.util.function.Function;

/**
 * Publishes the traces of messages in the account of the publisher. Keeps the client of the last
 * account, because traces come in numbers. Thread: that of the system account.
 */
final class TraceDocuments {

  private final Function<String, InternalClient> clients;
  private final ServerHeader header;
  private final Accounts accounts;
  private Account account;
  private InternalClient client;

  TraceDocuments(Function<String, InternalClient> clients, ServerHeader header, Accounts accounts) {
    this.clients = clients;
    this.header = header;
    this.accounts = accounts;
  }

  void publish(MessageTrace trace) {
    Account in = accounts.byName(trace.account()).orElse(null);
    if (in == null) {
      return;
    }
    if (in != account) {
      if (client != null) {
        client.close();
      }
      client = clients.apply(in.name());
      account = in;
    }
    JsonOut out = new JsonOut();
    trace.write(out, header::write);
    client.publish(trace.encoding().message(trace.destination(), out.bytes()));
  }
}
