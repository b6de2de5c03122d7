package io.natrium.audit.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.audit.AuditPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.function.UnaryOperator;

/** A server with a trail, whose account B imports the JetStream API of A. Owner: the test. */
final class AuditedServer implements AutoCloseable {

  static final String PASSWORD = "pass-Zq7";

  private final Path folder;
  private final EmbeddedServer embedded;
  private final List<RawClient> clients = new ArrayList<>();

  AuditedServer(Path folder, UnaryOperator<NatsServer.Builder> more) throws IOException {
    this.folder = folder;
    Path file = configure();
    embedded =
        EmbeddedServer.start(
            "",
            builder ->
                more.apply(
                    builder
                        .configFile(file)
                        .pluginWhenConfigured("jetstream", new JetStreamPlugin())
                        .pluginWhenConfigured("audit", new AuditPlugin())));
  }

  private Path configure() throws IOException {
    return Files.writeString(
        folder.resolve("server.conf"),
        """
        listen: "127.0.0.1:-1", system_account: SYS, authorization { timeout: 30 }
        jetstream { store_dir: '%1$s' }
        accounts {
          A { jetstream: enabled, exports: [{service: "$JS.API.>"}], users: [
              {user: ann, password: %2$s}
              {user: guest, password: %2$s, permissions: {publish: open, subscribe: open}}] }
          B { users: [{user: bob, password: %2$s}]
              imports: [{service: {account: A, subject: "$JS.API.>"}, to: "a.>"}] }
          SECURITY { users: [{user: auditor, password: %2$s}], jetstream: enabled }
          SYS { users: [{user: sys, password: %2$s}] }
        }
        plugins { audit { account: SECURITY, interval: "1s" } }
        """
            .formatted(folder.resolve("store"), PASSWORD));
  }

  NatsServer server() {
    return embedded.server();
  }

  RawClient open() throws IOException {
    clients.add(embedded.open());
    return clients.getLast();
  }

  RawClient connect(String user) throws IOException {
    RawClient client = open();
    client.handshake(
        """
        {"verbose":false,"headers":true,"no_responders":true,"user":"%s","pass":"%s"}"""
            .formatted(user, PASSWORD));
    if (!user.equals("guest")) {
      client.subscribe("reply." + user, "1");
    }
    return client;
  }

  /** Sends a request whose body has single quotes, with lines of headers; gives the answer. */
  static String ask(RawClient client, String user, String subject, String headers, String body)
      throws IOException {
    String block = "NATS/1.0\r\n" + headers.replace('\'', '"') + "\r\n";
    client.send(
        "HPUB %s reply.%s %d %d\r\n%s%s\r\n"
            .formatted(
                subject,
                user,
                block.length(),
                block.length() + body.length(),
                block,
                body.replace('\'', '"')));
    return client.message().text();
  }

  /** The stored records on the subjects behind {@code AUDIT.}. */
  List<JsonObject> records(String filter) {
    List<JsonObject> records = new ArrayList<>();
    try (InternalClient client = server().client("SECURITY")) {
      for (long next = 1; ; ) {
        String body = "{\"seq\":%d,\"next_by_subj\":\"AUDIT.%s\"}".formatted(next, filter);
        JsonObject message = api(client, "STREAM.MSG.GET.AUDIT", body).object("message");
        if (!message.has("seq")) {
          return records;
        }
        records.add(
            JsonObject.read(new String(Base64.getDecoder().decode(message.text("data")), UTF_8)));
        next = message.number("seq") + 1;
      }
    }
  }

  /** Has the stream refuse all records, or take them again. Its own change leaves no record. */
  void refuseRecords(boolean refuses) {
    try (InternalClient client = server().client("SECURITY")) {
      var config = new HashMap<>(api(client, "STREAM.INFO.AUDIT", "").object("config").members());
      config.put("max_msg_size", refuses ? 1L : -1L);
      assertFalse(
          api(client, "STREAM.UPDATE.AUDIT", new JsonOut().tree(config).text()).has("error"));
    }
  }

  private static JsonObject api(InternalClient client, String subject, String body) {
    byte[] answer =
        client
            .request("$JS.API." + subject, body.getBytes(UTF_8), Duration.ofSeconds(30))
            .toCompletableFuture()
            .join()
            .payload();
    return JsonObject.read(new String(answer, UTF_8));
  }

  List<JsonObject> await(String filter, int count) {
    Await.until(count + " records on " + filter, () -> records(filter).size() >= count);
    return records(filter);
  }

  @Override
  public void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    embedded.close();
  }
}
