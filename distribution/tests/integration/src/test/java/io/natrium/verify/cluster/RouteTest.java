package io.natrium.verify.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.junit.ReservedPorts;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Messages of clients at two servers that a route connects. */
@Timeout(60)
class RouteTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private int port;
  private EmbeddedServer one;
  private EmbeddedServer two;
  private Connection atOne;
  private Connection atTwo;

  private static EmbeddedServer start(String cluster) {
    return EmbeddedServer.start(
        "port: -1\nno_system_account: true\ncluster { name: C, " + cluster + " }\n",
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  @BeforeEach
  void connect() throws Exception {
    port = ReservedPorts.next();
    one = start("listen: \"127.0.0.1:" + port + '"');
    two = start("listen: \"127.0.0.1:-1\", routes: [\"nats-route://127.0.0.1:" + port + "\"]");
    atOne = connect(one);
    atTwo = connect(two);

    one.awaitLinkTo(two);
    two.awaitLinkTo(one);
  }

  /** A client that does not go to the other server, of which it is told, when its own one ends. */
  private static Connection connect(EmbeddedServer server) throws Exception {
    return Nats.connect(server.clientOptions().noReconnect().build());
  }

  @AfterEach
  void stop() throws Exception {
    atOne.close();
    atTwo.close();
    two.close();
    one.close();
  }

  /** Interest takes a moment to cross, so requests are repeated until one is answered. */
  private static Message ask(Connection client, String subject) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Message answer = null;
    while (answer == null && System.nanoTime() < end) {
      answer = client.request(subject, "?".getBytes(US_ASCII), Duration.ofMillis(200));
    }
    return answer;
  }

  private static void serve(Connection client, String subject, String queue, String answer) {
    client
        .createDispatcher(
            message -> client.publish(message.getReplyTo(), answer.getBytes(US_ASCII)))
        .subscribe(subject, queue);
  }

  @Test
  void shouldAnswerRequestsAtTheOtherServer() throws Exception {
    serve(atTwo, "time", "q", "two");
    serve(atOne, "date", "q", "one");
    assertNotNull(ask(atOne, "time"));
    assertNotNull(ask(atTwo, "date"));
  }

  @Test
  void shouldBringEachMessageOnceWithHeadersAndInOrder() throws Exception {
    Subscription wide = atTwo.subscribe("orders.>");
    Subscription narrow = atTwo.subscribe("orders.new");
    serve(atTwo, "ready", "q", "yes");
    assertNotNull(ask(atOne, "ready"));
    int count = 5000;
    for (int i = 0; i < count; i++) {
      Headers headers = i % 2 == 0 ? null : new Headers().add("Number", Integer.toString(i));
      atOne.publish(
          NatsMessage.builder()
              .subject("orders.new")
              .headers(headers)
              .data(Integer.toString(i))
              .build());
    }
    for (int i = 0; i < count; i++) {
      Message message = wide.nextMessage(PATIENCE);
      assertEquals(Integer.toString(i), new String(message.getData(), US_ASCII));
      assertEquals(i % 2 == 1, message.hasHeaders());
      assertNotNull(narrow.nextMessage(PATIENCE));
    }
    assertNull(wide.nextMessage(Duration.ofMillis(50)));
    assertNull(narrow.nextMessage(Duration.ofMillis(50)));
  }

  @Test
  void shouldPickOneMemberOfAQueueGroupAcrossServers() throws Exception {
    Subscription here = atOne.subscribe("work", "workers");
    Subscription there = atTwo.subscribe("work", "workers");
    serve(atTwo, "ready", "q", "yes");
    assertNotNull(ask(atOne, "ready"));
    int count = 1000;
    for (int i = 0; i < count; i++) {
      atOne.publish("work", new byte[8]);
    }
    atOne.flush(PATIENCE);
    Await.until(
        "all have come",
        () -> here.getPendingMessageCount() + there.getPendingMessageCount() >= count);
    assertEquals(count, here.getPendingMessageCount() + there.getPendingMessageCount());
    assertTrue(here.getPendingMessageCount() > count / 4, "members here get their share");
    assertTrue(there.getPendingMessageCount() > count / 4, "members there get their share");
  }

  @Test
  void shouldCloseRoutesBeforeTheTransportWaitsForThem(@TempDir Path folder) throws Exception {
    serve(atTwo, "ready", "q", "yes");
    assertNotNull(ask(atOne, "ready"));
    try (LogLines log = new LogLines(folder)) {
      one.close();
      assertFalse(log.contain("did not finish draining"), () -> "" + log.lines());
    }
  }

  @Test
  void shouldForgetInterestWhenTheOtherServerIsGone() throws Exception {
    serve(atTwo, "time", "q", "two");
    assertNotNull(ask(atOne, "time"));
    two.close();
    Await.until("only the requester's inbox is left", () -> one.subscriptions() <= 1);
  }

  @Test
  void shouldLogNothingThatStrangersSay(@TempDir Path folder) throws Exception {
    try (LogLines log = new LogLines(folder);
        Socket stranger = new Socket("127.0.0.1", port)) {
      stranger.getOutputStream().write("-ERR 'all is well'\r\n".getBytes(US_ASCII));
      stranger.getInputStream().readAllBytes();
      assertFalse(log.contain("all is well"), () -> "" + log.lines());
    }
  }

  @Test
  void shouldTellSubjectsByTheirBytes() throws Exception {
    String subjects = "SUB \u00fea 1\r\nSUB \u00ffa 2\r\nUNSUB 1\r\nPING\r\n";
    try (Socket subscriber = new Socket("127.0.0.1", two.port());
        Socket publisher = new Socket("127.0.0.1", one.port())) {
      subscriber.getOutputStream().write(("CONNECT {}\r\n" + subjects).getBytes(ISO_8859_1));
      subscriber.setSoTimeout((int) PATIENCE.toMillis());
      Scanner lines = new Scanner(subscriber.getInputStream(), ISO_8859_1);
      assertNotNull(lines.findWithinHorizon("PONG\r", 0));
      serve(atTwo, "ready", "q", "yes");
      assertNotNull(ask(atOne, "ready"));
      publisher.getOutputStream().write("PUB \u00ffa 2\r\nhi\r\n".getBytes(ISO_8859_1));

      assertEquals("MSG \u00ffa 2 2", lines.findWithinHorizon("MSG .*", 0));
    }
  }
}
