package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.NatsServerTest;
import io.natrium.junit.UsePlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code CONSUMER.RESEND} returns a dead letter to its own consumer, or keeps it. */
@NatsServerTest(
    cluster = 3,
    config = "jetstream {}",
    plugins = @UsePlugin(id = "jetstream", type = JetStreamPlugin.class))
@Tag("slow")
class ResendTest {

  private static final AtomicInteger INBOXES = new AtomicInteger();

  private final ClusterApi api;
  private final InternalClient client;

  ResendTest(ClusterUnderTest cluster, InternalClient client) {
    api = new ClusterApi(cluster);
    this.client = client;
  }

  /**
   * Creates a stream with the consumer C, whose dead letters go to the stream of that name with
   * _DEAD.
   */
  private void create(String stream, String fields, String ofConsumer) {
    ok(api.create(0, stream + "_DEAD", "'num_replicas':1"));
    ok(api.create(0, stream, "'num_replicas':3," + fields));
    String metadata = "'metadata':{'natrium.dead_letter':'" + stream + "_DEAD'}";
    Await.until(
        "the consumer is created", () -> code(consumer(stream, "C", ofConsumer + metadata)) == 0);
  }

  private JsonObject consumer(String stream, String name, String fields) {
    return api.ask(
        0,
        "CONSUMER.CREATE.%s.%s".formatted(stream, name),
        "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit',%s}}"
            .formatted(stream, name, fields));
  }

  private Message pull(String stream, String consumer) {
    String inbox = "inbox." + INBOXES.incrementAndGet();
    CompletableFuture<Message> got = new CompletableFuture<>();
    client.subscribe(inbox, null, message -> got.complete(message.copy()));
    client.publish(
        Message.of(
            "$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer, inbox, null, new byte[0]));
    Await.until("a message is delivered", got::isDone);
    return got.join();
  }

  private void answer(Message delivery, String word) {
    client.publish(delivery.reply(), word.getBytes(UTF_8));
  }

  private JsonObject consumerInfo(String stream, String consumer) {
    return ok(api.ask(0, "CONSUMER.INFO." + stream + '.' + consumer, ""));
  }

  private long messages(String stream) {
    return ok(api.info(0, stream)).object("state").number("messages");
  }

  private void terminate(String stream, Message delivery, int letters) {
    answer(delivery, "+TERM");
    Await.until("the letter is stored", () -> messages(stream + "_DEAD") == letters);
  }

  private void awaitSettled(String stream, int open) {
    Await.until(
        "the consumer has settled it",
        () -> consumerInfo(stream, "C").number("num_ack_pending") == open);
  }

  private JsonObject resend(String stream, String fields) {
    return api.ask(1, "CONSUMER.RESEND." + stream + ".C", '{' + fields + '}');
  }

  /** The number of deliveries and the stream sequence. */
  private static List<Long> origin(Message delivery) {
    String[] tokens = delivery.reply().split("\\.", -1);
    return List.of(
        Long.valueOf(tokens[tokens.length - 5]), Long.valueOf(tokens[tokens.length - 4]));
  }

  @Test
  void shouldDeliverTheOriginalAgainAlsoAfterAnElectionAndKeepItsSecondLetter() {
    create(
        "T",
        "'subjects':['t.>'],'subject_transform':{'src':'t.>','dest':'t.v1.>'}",
        "'filter_subject':'t.v1.a',");
    ok(consumer("T", "OTHER", "'deliver_policy':'new'"));
    for (int i = 0; i < 3; i++) {
      api.publish(0, "t.a");
    }
    Message first = pull("T", "C");
    Message second = pull("T", "C");
    terminate("T", second, 1);
    terminate("T", first, 2);
    Message third = pull("T", "C");
    awaitSettled("T", 1);
    assertFalse(ok(resend("T", "'seq':1")).flag("copied"));
    ok(resend("T", "'seq':2"));
    assertEquals(10037, code(resend("T", "'seq':2")));
    assertEquals(
        List.of(3L, 0L, 3L),
        List.of(
            messages("T"), messages("T_DEAD"), consumerInfo("T", "OTHER").number("num_pending")));
    JsonObject waiting = consumerInfo("T", "C");
    assertEquals(2, waiting.number("num_pending"));
    assertEquals(0, waiting.object("ack_floor").number("stream_seq"));
    assertFalse(waiting.object("delivered").has("order_by"));

    int leader = api.settled(0, "T").getFirst();
    ok(api.ask(0, "STREAM.LEADER.STEPDOWN.T", ""));
    Await.until("another server leads", () -> api.settled(0, "T").getFirst() != leader);
    api.cluster().awaitHealthy();
    Message again = pull("T", "C");
    assertEquals(List.of(1L, 1L), origin(again));
    terminate("T", again, 1);
    again = pull("T", "C");
    assertEquals(List.of(1L, 2L), origin(again));
    answer(again, "+ACK");
    answer(third, "+ACK");
    Await.until(
        "all are settled",
        () -> consumerInfo("T", "C").object("ack_floor").number("stream_seq") == 3);
  }

  @Test
  void shouldServeAMirrorAndASourcingStream() {
    ok(api.create(0, "ORIGIN", "'subjects':['origin']"));
    api.publish(0, "origin");
    create("MIRROR", "'mirror':{'name':'ORIGIN'}", "");
    create("SUM", "'sources':[{'name':'ORIGIN'}]", "");
    for (String stream : List.of("MIRROR", "SUM")) {
      terminate(stream, pull(stream, "C"), 1);
      awaitSettled(stream, 0);
      ok(resend(stream, "'seq':1"));
      terminate(stream, pull(stream, "C"), 1);
      awaitSettled(stream, 0);
      ok(api.ask(0, "STREAM.PURGE." + stream, ""));
    }
    assertEquals(19020, code(resend("MIRROR", "'seq':2")));
    assertTrue(ok(resend("SUM", "'seq':2")).flag("copied"));
    assertEquals(List.of(1L, 2L), origin(pull("SUM", "C")));
    assertEquals(
        List.of(1L, 1L, 0L),
        List.of(messages("ORIGIN"), messages("MIRROR_DEAD"), messages("SUM_DEAD")));
  }

  @Test
  void shouldStoreACopyInAWorkQueueWithoutTransformingItAgain() {
    create(
        "Q",
        "'retention':'workqueue','subjects':['q.>'],'subject_transform':{'src':'q.>','dest':'q.v1.>'}",
        "'filter_subject':'q.v1.a',");
    api.publish(0, "q.a");
    Message original = pull("Q", "C");
    terminate("Q", original, 1);
    awaitSettled("Q", 0);
    assertTrue(ok(resend("Q", "'seq':1")).flag("copied"));
    Message copy = pull("Q", "C");
    assertEquals("q.v1.a", copy.subject());
    assertEquals(new String(original.payload(), UTF_8), new String(copy.payload(), UTF_8));
    assertEquals(0, messages("Q_DEAD"));
  }

  @Test
  void shouldCopyAnOriginalThatIsAboutToBeRemovedUnlessThatIsRepublished() {
    create("L", "'subjects':['l.*'],'max_msgs':3,'republish':{'src':'l.b','dest':'again'}", "");
    for (String subject : List.of("l.a", "l.b", "l.c")) {
      api.publish(0, subject);
    }
    terminate("L", pull("L", "C"), 1);
    terminate("L", pull("L", "C"), 2);
    awaitSettled("L", 0);
    assertTrue(ok(resend("L", "'seq':1")).flag("copied"));
    assertEquals(19021, code(resend("L", "'seq':2")));
    assertEquals(
        List.of("l.c", "l.a"), List.of(pull("L", "C").subject(), pull("L", "C").subject()));
  }

  @Test
  void shouldKeepALetterThatWouldReachOthersOrNobody() {
    create("I", "'retention':'interest','subjects':['i.*']", "");
    ok(consumer("I", "OTHER", "'metadata':{'natrium.dead_letter':'I_DEAD'}"));
    api.publish(0, "i.a");
    terminate("I", pull("I", "C"), 1);
    terminate("I", pull("I", "OTHER"), 2);
    Await.until("the original is gone", () -> messages("I") == 0);
    assertEquals(19021, code(resend("I", "'seq':1")));
    assertEquals(19020, code(resend("I", "'seq':2,'shared':true")));
    assertEquals(19020, code(resend("I", "'seq':1,'shared':true,'time':'2020-01-01T00:00:00Z'")));
    assertEquals(10025, code(resend("I", "")));
    ok(consumer("I", "C", "'filter_subject':'i.b','metadata':{'natrium.dead_letter':'I_DEAD'}"));
    assertEquals(19020, code(resend("I", "'seq':1,'shared':true")));
    assertEquals(List.of(0L, 2L), List.of(messages("I"), messages("I_DEAD")));
    ok(api.ask(0, "CONSUMER.RESEND.I.OTHER", "{'seq':2}"));
    assertEquals("i.a", pull("I", "OTHER").subject());
  }
}
