package io.natrium.schemas.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.time.Duration;

/** A client of an account. In its JSON, single quotes stand for double ones. */
record Tenant(InternalClient client) implements AutoCloseable {

  static final String ORDER = "{'required':['id'],'properties':{'id':{'minimum':1}}}";
  static final String FITS = "{'id':1}";
  static final String MISFITS = "{'id':0}";

  static Tenant of(NatsServer server, String account) {
    return new Tenant(server.client(account));
  }

  static Message message(String subject, String reply, String body, String... headers) {
    String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
    return Message.of(
        subject,
        reply,
        headers.length == 0 ? null : block.getBytes(UTF_8),
        body.replace('\'', '"').getBytes(UTF_8));
  }

  JsonObject ask(String subject, String body, String... headers) {
    byte[] answer =
        client
            .request(message(subject, null, body, headers), Duration.ofSeconds(30))
            .toCompletableFuture()
            .join()
            .payload();
    return JsonObject.read(answer.length == 0 ? "{}" : new String(answer, UTF_8));
  }

  /** The code and the description of the error; empty if there is none. */
  String error(String subject, String body, String... headers) {
    JsonObject error = ask(subject, body, headers).object("error");
    return error.has("err_code") ? error.number("err_code") + " " + error.text("description") : "";
  }

  void send(String subject, String body, String... headers) {
    assertEquals("", error(subject, body, headers));
  }

  /** A busy cluster may answer with 10008, after which a client asks again. */
  private void createStream(String name, String config) {
    String[] error = {""};
    Await.until(
        name + " is decided",
        () -> {
          error[0] = error("$JS.API.STREAM.CREATE." + name, config);
          return !error[0].startsWith("10008");
        });
    assertEquals("", error[0]);
  }

  void createBucket(int replicas) {
    createStream(
        "KV_schemas",
        "{'name':'KV_schemas','subjects':['$KV.schemas.>'],'max_msgs_per_subject':5,"
            + "'allow_direct':true,'num_replicas':%d}".formatted(replicas));
  }

  void put(String key, String schema) {
    send("$KV.schemas." + key, schema);
  }

  /** Creates a stream on the subjects below its name. */
  void create(String stream, String schema, String fields) {
    createStream(stream, config(stream, schema, fields));
  }

  static String config(String stream, String schema, String fields) {
    return "{'name':'%s','subjects':['%<s.>'],'metadata':{'natrium.schema':'%s'}%s}"
        .formatted(stream, schema, fields);
  }

  JsonObject info(String stream) {
    return ask("$JS.API.STREAM.INFO." + stream, "");
  }

  long messages(String stream) {
    return info(stream).object("state").number("messages");
  }

  @Override
  public void close() {
    client.close();
  }
}
