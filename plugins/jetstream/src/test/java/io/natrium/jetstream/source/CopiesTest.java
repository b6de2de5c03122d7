package io.natrium.jetstream.source;

import static io.natrium.jetstream.StoreServer.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and sources in a server. */
class CopiesTest {

  private StoreServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
    server.api("STREAM.CREATE.O", "{'name':'O','allow_direct':true}");
    server.ask("O", "Nats-Msg-Id: 1", new byte[1]);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private String whoAnswers() {
    return HeaderBlock.value(
        HeaderBlock.of(server.request("$JS.API.DIRECT.GET.O.O", "", new byte[0])), "Nats-Stream");
  }

  @Test
  void mirrorAnswersDirectGetsWhereItsOriginIsNot() throws Exception {
    server.api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'O'},'mirror_direct':true}");
    await(() -> server.state("M").number("messages") == 1);
    for (int i = 0; i < 20; i++) {
      assertEquals("O", whoAnswers());
    }
    server.api("STREAM.DELETE.O", "");
    assertEquals("M", whoAnswers());
  }

  /** Over a leaf node's link, a get that follows the PubAck then finds the copy at its mirror. */
  @Test
  @Timeout(60)
  void quietOriginSendsAPubAckAndTheDeliveryInOneBatch() throws Exception {
    BlockingQueue<Integer> batches = new LinkedBlockingQueue<>();
    AtomicInteger messages = new AtomicInteger();
    MessageSink link =
        new MessageSink() {
          @Override
          public void onMessage(Message message) {
            messages.incrementAndGet();
          }

          @Override
          public boolean onBatchEnd() {
            return batches.add(messages.getAndSet(0));
          }
        };
    server.client().subscribe("link", null, link);
    server.api(
        "CONSUMER.CREATE.O.C",
        "{'stream_name':'O','config':{'durable_name':'C','deliver_subject':'link'}}");
    assertEquals(1, batches.take());

    // A delivery comes later while the log's last page has yet to be loaded into the cache.
    int apart = 0;
    for (int i = 0; i < 100; i++) {
      server.client().publish(Message.of("O", "link", null, new byte[1]));
      if (batches.take() == 1) {
        apart += batches.take();
      }
    }
    assertTrue(apart < 20, apart + " deliveries have left after their PubAck");
  }

  @Test
  void sourceWithIdsAndNoDuplicateWindowGoesOnAfterARestart() throws Exception {
    server.api("STREAM.CREATE.S", "{'name':'S','sources':[{'name':'O'}]}");
    await(() -> server.state("S").number("messages") == 1);
    server.start("").ask("O", "next");
    await(() -> server.state("S").number("messages") == 2);
  }

  @Test
  void mirrorOfAWorkQueueWithAWorkerGoesOnAfterARestart() throws Exception {
    server.api("STREAM.CREATE.Q", "{'name':'Q','retention':'workqueue'}");
    server.api(
        "CONSUMER.CREATE.Q.W",
        "{'stream_name':'Q','config':{'durable_name':'W','ack_policy':'explicit'}}");
    server.api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'Q'}}");
    await(() -> server.state("Q").number("consumer_count") == 2);
    server.start("").ask("Q", "job");
    await(() -> server.state("M").number("messages") == 1);
  }

  @Test
  void sourcesAreDeduplicatedOnlyWithAWindow() throws Exception {
    server.api("STREAM.CREATE.P", "{'name':'P'}");
    server.ask("P", "Nats-Msg-Id: 1", new byte[1]);
    String sources = "'sources':[{'name':'O'},{'name':'P'}]}";
    server.api("STREAM.CREATE.ALL", "{'name':'ALL'," + sources);
    server.api("STREAM.CREATE.ONE", "{'name':'ONE','duplicate_window':600000000000," + sources);
    await(() -> server.state("ALL").number("messages") == 2);
    await(
        () ->
            server.api("STREAM.INFO.ONE", "").objects("sources").stream()
                .allMatch(each -> each.number("seq") == 1));
    assertEquals(1, server.state("ONE").number("messages"));
  }

  @Test
  void copiesDoNotCountForTheLimitOfConsumers() throws Exception {
    server.api("STREAM.CREATE.L", "{'name':'L','max_consumers':1}");
    server.api("CONSUMER.CREATE.L.C", "{'stream_name':'L','config':{'durable_name':'C'}}");
    server.ask("L", "one");
    server.api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'L'}}");
    await(() -> server.state("M").number("messages") == 1);
  }

  @Test
  void sourceWithAConsumerOfTheUserNoticesANewOrigin() throws Exception {
    for (int life = 1; life <= 2; life++) {
      server.api("STREAM.DELETE.Q", "");
      server.api("STREAM.CREATE.Q", "{'name':'Q','retention':'workqueue'}");
      server.api(
          "CONSUMER.CREATE.Q.C",
          "{'stream_name':'Q','config':{'durable_name':'C','deliver_subject':'to','ack_policy':'flow_control'}}");
      server.api(
          "STREAM.CREATE.S",
          "{'name':'S','sources':[{'name':'Q','consumer':{'name':'C','deliver_subject':'to'}}]}");
      server.ask("Q", "job");
      long expected = life;
      await(() -> server.state("S").number("messages") == expected);
    }
  }

  private JsonObject setSources(String verb, String... filters) {
    String sources =
        Arrays.stream(filters)
            .map(filter -> "{'name':'I','filter_subject':'" + filter + "'}")
            .collect(Collectors.joining(","));
    return server.api(
        "STREAM." + verb + ".S", "{'name':'S','subjects':['s'],'sources':[" + sources + "]}");
  }

  private void awaitConsumersOf(String... filters) throws Exception {
    await(
        () ->
            server.api("CONSUMER.LIST.I", "").objects("consumers").stream()
                .map(each -> each.object("config").text("filter_subject"))
                .sorted()
                .toList()
                .equals(List.of(filters)));
  }

  @Test
  void sourcesOfOneOriginComeAndGoAndLeaveNoConsumerBehind() throws Exception {
    server.api("STREAM.CREATE.I", "{'name':'I','subjects':['i.*'],'retention':'interest'}");
    setSources("CREATE", "i.x");
    awaitConsumersOf("i.x");
    long published = 0;
    for (String[] filters : List.of(new String[] {"i.x", "i.y"}, new String[] {"i.x"})) {
      assertFalse(setSources("UPDATE", filters).has("error"));
      for (int i = 0; i < 20; i++) {
        published = server.ask("i.x", "during the change").number("seq");
      }
      awaitConsumersOf(filters);
      published = server.start("").ask("i.x", "after a restart").number("seq");
      long expected = published;
      await(() -> server.state("S").number("messages") == expected);
      awaitConsumersOf(filters);
    }
    setSources("UPDATE", "i.z");
    awaitConsumersOf("i.z");
    server.start("");
    setSources("UPDATE");
    awaitConsumersOf();
  }

  private void readd(boolean purge, String start) {
    server.api("STREAM.UPDATE.S", "{'name':'S','subjects':['s']}");
    if (purge) {
      server.api("STREAM.PURGE.S", "");
    }
    server.api(
        "STREAM.UPDATE.S", "{'name':'S','subjects':['s'],'sources':[{'name':'O'" + start + "}]}");
  }

  /** Waits for a new message of the origin, and gives the number of copies then. */
  private long copies() throws Exception {
    String payload = "after " + server.state("O").number("last_seq");
    server.ask("O", payload);
    await(() -> server.payload("S", server.state("S").number("last_seq")).equals(payload));
    return server.state("S").number("messages");
  }

  @Test
  void sourceThatIsAddedAgainBeginsAtItsStartUnlessItsCopiesAreStillThere() throws Exception {
    server.ask("O", "2");
    server.api(
        "STREAM.CREATE.S",
        "{'name':'S','subjects':['s'],'sources':[{'name':'O','opt_start_seq':3}]}");
    assertEquals(1, copies());
    readd(false, ",'opt_start_seq':2");
    assertEquals(2, copies());
    readd(true, "");
    assertEquals(1, copies());
    readd(true, ",'opt_start_seq':2");
    assertEquals(5, copies());
    readd(true, ",'opt_start_time':'2020-01-01T00:00:00Z'");
    server.start("");
    assertEquals(7, copies());
  }
}
