package io.natrium.system.service;

import io.natrium.shared.system.CompletedTrace;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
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

  private String account = "";
  private @Nullable InternalClient client;

  TraceDocuments(Function<String, InternalClient> clients, ServerHeader header) {
    this.clients = clients;
    this.header = header;
  }

  void publish(CompletedTrace trace) {
    String in = trace.account();
    if (client == null || !in.equals(account)) {
      if (client != null) {
        client.close();
      }
      client = clients.apply(in);
      account = in;
    }
    JsonOut out = new JsonOut();
    trace.write(out, header::write);
    client.publish(
        ContentEncoding.accepted(trace.acceptEncoding()).message(trace.destination(), out.bytes()));
  }
}
