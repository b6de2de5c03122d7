package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Bystander;
import io.natrium.testkit.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A server with JetStream, and a client in its account. */
final class Side implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private String config;
  private EmbeddedServer server;
  private InternalClient client;
  private int pulls;

  Side(Path store, String more) {
    this(store, more, "");
  }

  Side(Path store, String more, String limits) {
    config =
        "port: -1\njetstream { store_dir: '%s', sync_interval: '2m'\n%s }\n%s"
            .formatted(store, limits, more);
    start();
  }

  private void start() {
    server = EmbeddedServer.start(config, all -> all.plugin("jetstream", new JetStreamPlugin()));
    client = server.server().client("$G");
  }

  /** Goes on in another account. */
  void use(String account) {
    client = server.server().client(account);
  }

  void restart() {
    close();
    start();
  }

  /** Stops, lets the test change the store, and starts again at the same address. */
  void restartInPlace(Runnable meanwhile) {
    config = config.replaceFirst("port: -1", "port: " + port());
    close();
    meanwhile.run();
    start();
  }

  /** Restarts at the same address, with a change in its configuration. */
  void reconfigure(String former, String next) {
    config = config.replace(former, next);
    restartInPlace(() -> {});
  }

  int port() {
    return server.port();
  }

  String address() {
    return "127.0.0.1:" + port();
  }

  /** Has a subscriber answer every request, until it is closed. */
  InternalClient bystander() {
    InternalClient other = server.server().client("$G");
    Bystander.answer(other, ">");
    return other;
  }

  boolean hasInterest(String subject) {
    return client.hasInterest(subject);
  }

  Message send(Message request) {
    return client.request(request, PATIENCE).toCompletableFuture().join();
  }

  JsonObject ask(Message request) {
    return JsonObject.read(new String(send(request).payload(), UTF_8));
  }

  /** The body has single quotes in place of double ones. */
  private static Message request(String subject, String body) {
    return Message.of("$JS.API." + subject, null, null, body.replace('\'', '"').getBytes(UTF_8));
  }

  String error(String subject, String body) {
    return ask(request(subject, body)).object("error").text("description");
  }

  JsonObject api(String subject, String body) {
    return accepted(ask(request(subject, body)));
  }

  private static JsonObject accepted(JsonObject answer) {
    assertFalse(answer.has("error"), answer.toString());
    return answer;
  }

  /** Creates or updates a stream. */
  void stream(String name, String fields) {
    api(
        (streams().contains(name) ? "STREAM.UPDATE." : "STREAM.CREATE.") + name,
        "{'name':'%s',%s}".formatted(name, fields));
  }

  void consumer(String stream, String name, String fields) {
    api(
        "CONSUMER.CREATE." + stream + '.' + name,
        "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit','ack_wait':3600000000000%s}}"
            .formatted(stream, name, fields));
  }

  List<String> streams() {
    return api("STREAM.NAMES", "").texts("streams");
  }

  JsonObject config(String stream) {
    return api("STREAM.INFO." + stream, "").object("config");
  }

  long state(String stream, String field) {
    return api("STREAM.INFO." + stream, "").object("state").number(field);
  }

  /** The payload of the last message of a subject. */
  String last(String stream, String subject) {
    JsonObject answer = api("STREAM.MSG.GET." + stream, "{'last_by_subj':'" + subject + "'}");
    return new String(Base64.getDecoder().decode(answer.object("message").text("data")), UTF_8);
  }

  String pause(String stream, String consumer) {
    return api("CONSUMER.INFO." + stream + '.' + consumer, "").object("config").text("pause_until");
  }

  JsonObject publish(String subject, String payload, String... headers) {
    byte[] block =
        headers.length == 0
            ? null
            : ("NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8);
    return accepted(ask(Message.of(subject, null, block, payload.getBytes(UTF_8))));
  }

  void fill(String subject, int count) {
    for (int i = 1; i <= count; i++) {
      publish(subject, "m" + i);
    }
  }

  Message pull(String stream, String consumer) {
    CompletableFuture<Message> delivery = new CompletableFuture<>();
    String inbox = "_INBOX.pull" + ++pulls;
    client.subscribe(inbox, null, message -> delivery.complete(message.copy()));
    client.publish(
        Message.of(
            "$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer, inbox, null, new byte[0]));
    return delivery.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Pulls and acknowledges a message, and returns its payload. */
  String work(String stream, String consumer) {
    Message message = pull(stream, consumer);
    send(Message.of(message.reply(), null, null, new byte[0]));
    return new String(message.payload(), UTF_8);
  }

  /** Every message with its sequence, time, subject and headers, and then the last sequence. */
  List<Object> contents(String stream) {
    List<Object> all = new ArrayList<>();
    for (long next = 1; ; ) {
      JsonObject message =
          ask(request("STREAM.MSG.GET." + stream, "{'next_by_subj':'>','seq':" + next + '}'))
              .object("message");
      if (!message.has("seq")) {
        all.add(state(stream, "last_seq"));
        return all;
      }
      all.add(message);
      next = message.number("seq") + 1;
    }
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }
}
