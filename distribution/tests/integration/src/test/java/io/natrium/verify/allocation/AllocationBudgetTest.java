package io.natrium.verify.allocation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The budget of the whole path, from the publisher's socket to the receivers': half a byte for a
 * delivery where messages come in batches, 64 B for a read and 64 B for a flush where they do not.
 * All threads of the server are counted. What the compiler has not yet got to is no part of the
 * budget, so the best of several rounds counts.
 */
@Tag("slow")
class AllocationBudgetTest {

  private static final int BATCH = 64;
  private static final int BATCHES = 800;
  private static final int ROUNDS = 12;
  private static final double PER_DELIVERY = 0.5;
  private static final double PER_READ_AND_FLUSH = 128;
  private static final double PER_NEW_SUBJECT = 512;
  private static final String INBOX = "_INBOX.alloc.";
  private static final int SINGLES = 4000;
  private static final String PAYLOAD = "0123456789abcdef";

  @Test
  void shouldStayInTheBudgetWhereNobodyListens() throws Exception {
    try (Flow flow = new Flow()) {
      flow.assertPerMessage(flow.plain("alloc.none"), 0, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetFromOneToOne() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.one 1");
      flow.assertPerMessage(flow.plain("alloc.one"), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWithTenReceivers() throws Exception {
    try (Flow flow = new Flow()) {
      for (int i = 0; i < 10; i++) {
        flow.subscribe("alloc.fan " + i % 3);
      }
      flow.assertPerMessage(flow.plain("alloc.fan"), 10, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetThroughWildcards() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.*.wild 1");
      flow.subscribe("alloc.> 1");
      flow.assertPerMessage(flow.plain("alloc.some.wild"), 2, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWithTwoSubscriptionsOfAReceiver() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.two 1\r\nSUB alloc.* 2");
      flow.assertPerMessage(flow.plain("alloc.two"), 2, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetInAQueueGroup() throws Exception {
    try (Flow flow = new Flow()) {
      for (int i = 0; i < 5; i++) {
        flow.subscribe("alloc.queue crew 1");
      }
      flow.assertPerMessage(flow.plain("alloc.queue"), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWithHeaders() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.head 1");
      flow.assertPerMessage(flow.withHeaders("alloc.head"), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWithAVerifiedSender() throws Exception {
    try (Flow flow = new Flow("port: -1, verified_sender: [{subjects: alloc.sent}]")) {
      flow.subscribe("alloc.sent 1");
      flow.assertPerMessage(flow.plain("alloc.sent"), 1, PER_DELIVERY);
      flow.assertPerMessage(flow.withHeaders("alloc.sent"), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWhereHeadersAreTakenOff() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.strip 1", "{\"verbose\":false,\"headers\":false}");
      flow.assertPerMessage(flow.withHeaders("alloc.strip"), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetWithManySubjects() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.many.> 1");
      StringBuilder batch = new StringBuilder();
      for (int i = 0; i < BATCH; i++) {
        batch.append(publish("alloc.many." + i, ""));
      }
      flow.assertPerMessage(batch.toString(), 1, PER_DELIVERY);
    }
  }

  @Test
  void shouldStayInTheBudgetOneByOne() throws Exception {
    try (Flow flow = new Flow()) {
      flow.subscribe("alloc.single 1");
      flow.assertOneByOne("alloc.single", PER_READ_AND_FLUSH);
    }
  }

  /** Two messages, each read and flushed by itself. */
  @Test
  void shouldStayInTheBudgetFromRequestToReply() throws Exception {
    assertRequests("alloc.inbox.", false, 2 * PER_READ_AND_FLUSH);
  }

  /** A reply subject by convention, which sees one message: nothing is kept of it. */
  @Test
  void shouldStayInTheBudgetWithANewInboxForEachReply() throws Exception {
    assertRequests(INBOX, true, 2 * PER_READ_AND_FLUSH);
  }

  @Test
  void shouldStayInTheBudgetWithAnInboxInUse() throws Exception {
    assertRequests(INBOX, false, 2 * PER_READ_AND_FLUSH);
  }

  /** What is new is looked up once, and the result kept: some hundred bytes. */
  @Test
  void shouldAllocateAResultForEachNewSubjectAtMost() throws Exception {
    assertRequests("alloc.inbox.", true, 2 * PER_READ_AND_FLUSH + PER_NEW_SUBJECT);
  }

  @Test
  void shouldStayInTheBudgetWithANewInboxForEachReplyOverARoute() throws Exception {
    try (EmbeddedServer near = member("");
        EmbeddedServer far = member('"' + near.server().ports().of("cluster").get(0) + '"')) {
      assertRequests(near, far, INBOX, true, 2 * PER_READ_AND_FLUSH);
    }
  }

  /**
   * No server allocates room for a stored payload. Messages go one at a time, so that each is one
   * commit and one entry whatever the timing. A copy would show in every sample, so the lowest
   * tenth counts, which has no pool that grows and no timer.
   */
  @Nested
  class Streams {
    private static final int SAMPLES = 201;

    @ParameterizedTest
    @CsvSource({"1, 4096, 512", "1, 131072, 4096", "3, 32768, 8192", "3, 131072, 16384"})
    void shouldStayInTheBudgetOfEachReplica(int replicas, int size, int budget) throws Exception {
      try (ClusterUnderTest cluster = ClusterUnderTest.of(3, "jetstream {}")) {
        for (int i = 0; i < 3; i++) {
          cluster.server(i).plugin("jetstream", JetStreamPlugin::new);
        }
        try (RawClient client = RawClient.greeted(cluster.start().server(0).server())) {
          client.subscribe("ack", "1");
          String config = "{\"name\":\"S\",\"num_replicas\":" + replicas + "}";
          client.send(
              "PUB $JS.API.STREAM.CREATE.S ack " + config.length() + "\r\n" + config + "\r\n");
          assertReply(client, "created");
          long bytes = perMessage(client, size) / replicas;
          assertTrue(bytes <= budget, () -> bytes + " B per message and replica");
        }
      }
    }

    private static long perMessage(RawClient client, int size) throws IOException {
      byte[] message =
          ("PUB S ack " + size + "\r\n" + "x".repeat(size) + "\r\n").getBytes(ISO_8859_1);
      for (int i = 0; i < SAMPLES; i++) {
        client.send(message);
        assertReply(client, "seq");
      }
      ServerAllocation allocation = new ServerAllocation(); // pools start threads when needed
      long[] samples = new long[SAMPLES];
      for (int i = 0; i < SAMPLES; i++) {
        long before = allocation.bytes();
        client.send(message);
        assertReply(client, "seq");
        samples[i] = allocation.bytes() - before;
      }
      Arrays.sort(samples);
      return samples[SAMPLES / 10];
    }

    private static String assertReply(RawClient client, String field) throws IOException {
      String reply = new String(client.message().body(), ISO_8859_1);
      assertTrue(reply.contains('"' + field + '"') && !reply.contains("error"), reply);
      return reply;
    }
  }

  private static EmbeddedServer member(String routes) {
    return EmbeddedServer.start(
        "port: -1\ncluster { name: C, listen: \"127.0.0.1:-1\", authorization { timeout: 30 }, routes: ["
            + routes
            + "] }",
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  private static void assertRequests(String inboxes, boolean newSubjects, double budget)
      throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("")) {
      assertRequests(server, server, inboxes, newSubjects, budget);
    }
  }

  private static void assertRequests(
      EmbeddedServer near, EmbeddedServer far, String inboxes, boolean newSubjects, double budget)
      throws Exception {
    try (RawClient requester = near.connect();
        RawClient responder = far.connect();
        InternalClient probe = near.server().client();
        InternalClient farProbe = far.server().client()) {
      requester.subscribe(inboxes + '*', "1");
      requester.flush();
      responder.subscribe("alloc.service", "1");
      responder.flush();
      Await.until("the service is known", () -> probe.hasInterest("alloc.service"));
      Await.until("the inboxes are known", () -> farProbe.hasInterest(inboxes + 0));
      ServerAllocation allocation = new ServerAllocation();
      double least = Double.MAX_VALUE;
      for (int round = 0; round < ROUNDS && least > budget; round++) {
        long before = allocation.bytes();
        for (int i = 0; i < SINGLES; i++) {
          String inbox = inboxes + (newSubjects ? round * SINGLES + i : 0);
          requester.send(publish("alloc.service", inbox + ' '));
          responder.message();
          responder.publish(inbox, PAYLOAD);
          requester.message();
        }
        least = Math.min(least, (double) (allocation.bytes() - before) / SINGLES);
      }
      double bytes = least;
      assertTrue(bytes <= budget, () -> bytes + " B per request with its reply");
    }
  }

  private static String publish(String subject, String reply) {
    return "PUB " + subject + ' ' + reply + PAYLOAD.length() + "\r\n" + PAYLOAD + "\r\n";
  }

  /** A publisher, its receivers and the server between them. */
  private static final class Flow implements AutoCloseable {

    private final EmbeddedServer server;
    private final List<Reader> readers = new ArrayList<>();
    private final RawClient publisher;

    Flow() throws IOException {
      this("");
    }

    Flow(String config) throws IOException {
      server = EmbeddedServer.start(config);
      publisher = server.connect();
    }

    void subscribe(String what) throws IOException {
      subscribe(what, "{\"verbose\":false,\"headers\":true}");
    }

    void subscribe(String what, String options) throws IOException {
      RawClient client = server.open();
      client.handshake(options);
      client.send("SUB " + what + "\r\n");
      assertEquals(List.of(), client.flush());
      readers.add(new Reader(client));
    }

    String plain(String subject) {
      return publish(subject, "").repeat(BATCH);
    }

    String withHeaders(String subject) {
      String headers = "NATS/1.0\r\nSome-Header: a value\r\n\r\n";
      int total = headers.length() + PAYLOAD.length();
      String line = "HPUB " + subject + ' ' + headers.length() + ' ' + total + "\r\n";
      return (line + headers + PAYLOAD + "\r\n").repeat(BATCH);
    }

    void assertPerMessage(String batch, int fan, double budget) throws Exception {
      byte[] bytes = batch.getBytes(ISO_8859_1);
      long each = BATCH * (long) BATCHES;
      double least = Double.MAX_VALUE;
      ServerAllocation allocation = new ServerAllocation();
      for (int round = 0; round < ROUNDS && least > budget; round++) {
        long messages = server.statistics().messagesOut();
        long before = allocation.bytes();
        for (int i = 0; i < BATCHES; i++) {
          publisher.send(bytes);
        }
        assertEquals(List.of(), publisher.flush());
        awaitQuiet();
        long allocated = allocation.bytes() - before;
        assertEquals(each * fan, server.statistics().messagesOut() - messages);
        least = Math.min(least, (double) allocated / (each * Math.max(fan, 1)));
      }
      double bytesEach = least;
      assertTrue(bytesEach <= budget, () -> bytesEach + " B per delivery");
    }

    /** Everything that was routed has gone to the sockets. */
    private void awaitQuiet() {
      Await.until("nothing is pending", () -> server.statistics().outboundMemory() == 0);
    }

    void assertOneByOne(String subject, double budget) throws Exception {
      byte[] bytes = publish(subject, "").getBytes(ISO_8859_1);
      int frame = ("MSG " + subject + " 1 16\r\n" + PAYLOAD + "\r\n").length();
      long wanted = readers.get(0).received();
      double least = Double.MAX_VALUE;
      ServerAllocation allocation = new ServerAllocation();
      for (int round = 0; round < ROUNDS && least > budget; round++) {
        long before = allocation.bytes();
        for (int i = 0; i < SINGLES; i++) {
          wanted += frame;
          publisher.send(bytes);
          while (readers.get(0).received() < wanted) {
            Thread.onSpinWait();
          }
        }
        least = Math.min(least, (double) (allocation.bytes() - before) / SINGLES);
      }
      double bytesEach = least;
      assertTrue(bytesEach <= budget, () -> bytesEach + " B per message");
    }

    @Override
    public void close() throws Exception {
      for (Reader reader : readers) {
        reader.close();
      }
      publisher.close();
      server.close();
    }
  }
}
