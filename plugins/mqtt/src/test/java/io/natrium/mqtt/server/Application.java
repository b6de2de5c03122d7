package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A NATS application in the default account. JSON is written with single quotes. One thread. */
final class Application implements AutoCloseable {

  private final InternalClient client;

  Application(NatsServer server) {
    client = server.client("$G");
  }

  /** Asks JetStream for something that must succeed. */
  JsonObject api(String operation, String body) {
    JsonObject answer = send("$JS.API." + operation, body.replace('\'', '"'));
    assertFalse(answer.has("error"), answer::toString);
    return answer;
  }

  /** Creates or updates a stream with further fields. */
  void stream(String verb, String name, String subject, String more) {
    api(
        "STREAM." + verb + '.' + name,
        "{'name':'%s','subjects':['%s']%s}".formatted(name, subject, more));
  }

  long messages(String stream) {
    return api("STREAM.INFO." + stream, "").object("state").number("messages");
  }

  /** Publishes with header lines, and gives the answer. */
  JsonObject send(String subject, String body, String... headers) {
    return JsonObject.read(new String(request(subject, body.getBytes(UTF_8), headers), UTF_8));
  }

  private byte[] request(String subject, byte[] body, String... headers) {
    byte[] block =
        headers.length == 0
            ? null
            : ("NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8);
    return client
        .request(Message.of(subject, null, block, body), Duration.ofSeconds(30))
        .toCompletableFuture()
        .join()
        .payload();
  }

  void publish(String subject, String body) {
    client.publish(subject, body.getBytes(UTF_8));
  }

  /** Subscribes, and gives the list to which the payloads are added. */
  List<String> watch(String subject, String queue) {
    List<String> seen = new CopyOnWriteArrayList<>();
    client.subscribe(subject, queue, each -> seen.add(new String(each.payload(), UTF_8)));
    return seen;
  }

  /** Waits until so many sources of the stream of MQTT have heard from their streams. */
  void awaitSources(int count) {
    Await.until("the sources are connected", () -> connectedSources() == count);
  }

  long connectedSources() {
    return api("STREAM.INFO.$MQTT_msgs", "").objects("sources").stream()
        .filter(each -> each.number("active") >= 0 && !each.has("error"))
        .count();
  }

  List<byte[]> backUp(String stream) {
    List<byte[]> chunks = new CopyOnWriteArrayList<>();
    CompletableFuture<List<byte[]>> whole = new CompletableFuture<>();
    client.subscribe(
        "backup." + stream,
        null,
        chunk -> {
          if (chunk.payloadLength() == 0) {
            whole.complete(chunks);
          } else {
            chunks.add(chunk.payload());
          }
        });
    api("STREAM.SNAPSHOT." + stream, "{'deliver_subject':'backup.%s'}".formatted(stream));
    return whole.join();
  }

  void restore(String stream, String subject, List<byte[]> chunks) {
    String config = "{'config':{'name':'%s','subjects':['%s']}}".formatted(stream, subject);
    String to = api("STREAM.RESTORE." + stream, config).text("deliver_subject");
    chunks.forEach(chunk -> request(to, chunk));
    assertFalse(send(to, "").has("error"));
  }

  @Override
  public void close() {
    client.close();
  }
}
