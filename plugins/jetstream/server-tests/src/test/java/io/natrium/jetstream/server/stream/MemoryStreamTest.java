package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a plugin needs to be a stream: {@link MemoryStreamPlugin}, used by the official client. */
@Timeout(60)
@Tag("slow")
class MemoryStreamTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1\n", builder -> builder.plugin("stream", new MemoryStreamPlugin("$G")));
  private Connection client;

  @BeforeEach
  void connect() throws Exception {
    client = Nats.connect(server.clientOptions().build());
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  private static String text(Message message) {
    assertNotNull(message, "an answer");
    return new String(message.getData(), US_ASCII);
  }

  @Test
  void shouldAcknowledgeFromAThreadOfItsOwn() throws Exception {
    for (int i = 1; i <= 100; i++) {
      Message answer = client.request("orders." + i, new byte[128], PATIENCE);
      assertEquals("{\"stream\":\"ORDERS\", \"seq\":" + i + "}", text(answer));
    }
  }

  @Test
  void shouldShowAPullConsumerTheSubjectsOfTheMessages() throws Exception {
    Headers headers = new Headers().add("Color", "red");
    client.request("orders.plain", "one".getBytes(US_ASCII), PATIENCE);
    client.request(
        NatsMessage.builder().subject("orders.colored").headers(headers).data("two").build(),
        PATIENCE);
    String inbox = client.createInbox();
    Subscription messages = client.subscribe(inbox);
    client.publish("stream.next", inbox, "10".getBytes(US_ASCII));
    Message first = messages.nextMessage(PATIENCE);
    assertEquals("one", text(first));
    assertEquals("orders.plain", first.getSubject());
    assertEquals("ack.0", first.getReplyTo());
    Message second = messages.nextMessage(PATIENCE);
    assertEquals("two", text(second));
    assertEquals("orders.colored", second.getSubject());
    assertEquals("red", second.getHeaders().getFirst("Color"));
  }

  @Test
  void shouldPushMessagesWhileSomebodyIsSubscribed() throws Exception {
    client.request("orders.1", "one".getBytes(US_ASCII), PATIENCE);
    Subscription exact = client.subscribe("stream.pushed");
    Message first = exact.nextMessage(PATIENCE);
    assertEquals("one", text(first));
    assertEquals("orders.1", first.getSubject());
    exact.unsubscribe();
    client.flush(PATIENCE);
    client.request("orders.2", "two".getBytes(US_ASCII), PATIENCE);
    assertEquals("two", text(client.subscribe("stream.*").nextMessage(PATIENCE)));
  }

  @Test
  void shouldStoreInOrderWhatSubscribersGetInOrder() throws Exception {
    int count = 20_000;
    Subscription subscriber = client.subscribe("orders.>");
    subscriber.setPendingLimits(-1, -1);
    client.flush(PATIENCE);
    try (Connection publisher = Nats.connect(server.clientOptions().build())) {
      for (int i = 0; i < count; i++) {
        publisher.publish("orders.many", Integer.toString(i).getBytes(US_ASCII));
      }
      assertEquals(
          "{\"stream\":\"ORDERS\", \"seq\":" + (count + 1) + "}",
          text(publisher.request("orders.last", new byte[0], PATIENCE)));
    }
    String inbox = client.createInbox();
    Subscription stored = client.subscribe(inbox);
    stored.setPendingLimits(-1, -1);
    client.publish("stream.next", inbox, Integer.toString(count).getBytes(US_ASCII));
    for (int i = 0; i < count; i++) {
      assertEquals(Integer.toString(i), text(subscriber.nextMessage(PATIENCE)));
      assertEquals(Integer.toString(i), text(stored.nextMessage(PATIENCE)));
    }
  }
}
