package io.natrium.verify.allocation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The budget of the whole path, from the publisher's socket to the receivers': half a byte for a
 * delivery where messages come in batches, and 128 B for a read with its flush where they do not.
 * All threads of the server are counted.
 *
 * <p>The JVM runs without the optimizing compiler, so the same path allocates the same bytes
 * whether it is compiled or not. A message or batch is sent only when the one before has arrived,
 * so timing does not decide the number of reads and flushes. The median of a fixed number of rounds
 * leaves out timers, and the classes that they load.
 */
@Tag("slow")
class AllocationBudgetTest {

  private static final int BATCH = 4096;
  private static final int BATCHES = 12;
  private static final int SUBJECTS = 64;
  private static final int ROUNDS_OF_BATCHES = 9;
  private static final double PER_DELIVERY = 0.5;

  /** Without escape analysis, Netty takes 72 B of these to find the address of a buffer. */
  private static final double PER_READ_AND_FLUSH = 128;

  private static final double PER_REQUEST_OVER_A_ROUTE = 448;
  private static final double PER_NEW_SUBJECT = 512;
  private static final String INBOX = "_INBOX.alloc.";

  /** Rounds of single messages are short, so that a timer fires in few of them. */
  private static final int SINGLES = 200;

  private static final int ROUNDS_OF_SINGLES = 51;
  private static final String PAYLOAD = "0123456789abcdef";

  @BeforeAll
  static void requireNoEscapeAnalysis() {
    String level =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("TieredStopAtLevel")
            .getValue();
    assertEquals("1", level, "the budgets are for -XX:TieredStopAtLevel=1");
  }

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
        batch.append(publish("alloc.many." + i % SUBJECTS, ""));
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
      assertRequests(near, far, INBOX, true, PER_REQUEST_OVER_A_ROUTE);
    }
  }

  /**
   * No server allocates room for a stored payload, and a batch shares the cost of its commit. The
   * shard is idle when a write arrives, so one read is one commit and one entry. A cost of the path
   * shows in every sample, so the lowest tenth counts, which has no pool that grows and no timer.
   *
   * <p>With two replicas, a PubAck needs the follower. A third could lag, and would then be fed
   * through the cache of the log.
   */
  @Nested
  class Streams {
    private static final int SERVERS = 3;
    private static final int SAMPLES = 201;

    @ParameterizedTest
    @CsvSource({"1, 4096, 512", "1, 131072, 4096", "2, 32768, 8192", "2, 131072, 16384"})
    void shouldStayInTheBudgetOfEachReplica(int replicas, int size, int budget) throws Exception {
      assertStored(replicas, 1, size, budget);
    }

    /** A batch fits the least that a shard admits to a round: 64 messages and 32 KiB. */
    @ParameterizedTest
    @CsvSource({"1, 64, 128, 12", "2, 64, 128, 128", "1, 7, 4096, 128", "2, 7, 4096, 768"})
    void shouldStayInTheBudgetOfEachReplicaInBatches(int replicas, int batch, int size, int budget)
        throws Exception {
      assertStored(replicas, batch, size, budget);
    }

    private static void assertStored(int replicas, int batch, int size, int budget)
        throws IOException {
      try (ClusterUnderTest cluster = ClusterUnderTest.of(SERVERS, "jetstream {}")) {
        for (int i = 0; i < SERVERS; i++) {
          cluster.server(i).plugin("jetstream", JetStreamPlugin::new);
        }
        try (RawClient client = RawClient.greeted(create(cluster.start(), replicas))) {
          client.subscribe("ack", "1");
          long bytes = perBatch(client, batch, size) / batch / replicas;
          assertTrue(bytes <= budget, () -> bytes + " B per message and replica");
        }
      }
    }

    /** Creates the stream, and returns its leader. */
    private static NatsServer create(ClusterUnderTest cluster, int replicas) throws IOException {
      try (RawClient client = RawClient.greeted(cluster.server(0).server())) {
        client.subscribe("created", "1");
        String config = "{\"name\":\"S\",\"num_replicas\":" + replicas + "}";
        client.send(
            "PUB $JS.API.STREAM.CREATE.S created " + config.length() + "\r\n" + config + "\r\n");
        String leader =
            JsonObject.read(assertReply(client, "created")).object("cluster").text("leader");
        return IntStream.range(0, SERVERS)
            .mapToObj(i -> cluster.server(i).server())
            .filter(server -> server.identity().name().equals(leader))
            .findFirst()
            .orElseThrow();
      }
    }

    private static long perBatch(RawClient client, int batch, int size) throws IOException {
      String message = "PUB S ack " + size + "\r\n" + "x".repeat(size) + "\r\n";
      byte[] bytes = message.repeat(batch).getBytes(ISO_8859_1);
      Round stored =
          round -> {
            client.send(bytes);
            for (int i = 0; i < batch; i++) {
              assertReply(client, "seq");
            }
          };
      for (int i = 0; i < SAMPLES; i++) {
        stored.run(i); // pools start threads when needed
      }
      return sorted(stored, SAMPLES)[SAMPLES / 10];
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
      Round requests =
          round -> {
            for (int i = 0; i < SINGLES; i++) {
              String inbox = inboxes + (newSubjects ? round * SINGLES + i : 0);
              requester.send(publish("alloc.service", inbox + ' '));
              responder.message();
              responder.publish(inbox, PAYLOAD);
              requester.message();
            }
          };
      assertBudget(requests, ROUNDS_OF_SINGLES, SINGLES, budget, "request with its reply");
    }
  }

  private interface Round {
    void run(int number) throws IOException;
  }

  private static void assertBudget(Round round, int rounds, long count, double budget, String unit)
      throws IOException {
    double[] bytes =
        Arrays.stream(sorted(round, rounds)).mapToDouble(all -> (double) all / count).toArray();
    assertTrue(bytes[rounds / 2] <= budget, () -> Arrays.toString(bytes) + " B per " + unit);
  }

  /** What each round allocates, in ascending order. */
  private static long[] sorted(Round round, int rounds) throws IOException {
    ServerAllocation allocation = new ServerAllocation();
    long[] bytes = new long[rounds];
    for (int i = 0; i < rounds; i++) {
      long before = allocation.bytes();
      round.run(i);
      bytes[i] = allocation.bytes() - before;
    }
    Arrays.sort(bytes);
    return bytes;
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
      Round batches =
          round -> {
            long messages = server.statistics().messagesOut();
            for (int i = 0; i < BATCHES; i++) {
              publisher.send(bytes);
              assertEquals(List.of(), publisher.flush());
              awaitQuiet();
            }
            assertEquals(each * fan, server.statistics().messagesOut() - messages);
          };
      assertBudget(batches, ROUNDS_OF_BATCHES, each * Math.max(fan, 1), budget, "delivery");
    }

    /** Everything that was routed has gone to the sockets. */
    private void awaitQuiet() {
      Await.until("nothing is pending", () -> server.statistics().outboundMemory() == 0);
    }

    void assertOneByOne(String subject, double budget) throws Exception {
      byte[] bytes = publish(subject, "").getBytes(ISO_8859_1);
      int frame = ("MSG " + subject + " 1 16\r\n" + PAYLOAD + "\r\n").length();
      Reader reader = readers.getFirst();
      Round singles =
          round -> {
            for (int i = 0; i < SINGLES; i++) {
              long wanted = reader.received() + frame;
              publisher.send(bytes);
              while (reader.received() < wanted) {
                Thread.onSpinWait();
              }
            }
          };
      assertBudget(singles, ROUNDS_OF_SINGLES, SINGLES, budget, "message");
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
