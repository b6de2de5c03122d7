package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams.Get;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every kind of request on a stream whose index is paged out, with a cache for one chunk. A read
 * that blocks the shard succeeds at once here, so it shows as an answer that comes too early.
 */
@Tag("slow")
class PagedReadTest {

  private static final int RUN = 1500;
  private static final int DELETED = 2000;
  private static final String UNREADABLE = "unreadable";

  /** With its answer. The stream has four runs of messages, on the subjects a, b, a and c. */
  private enum Request {
    DIRECT_BY_SEQUENCE("500"),
    DIRECT_LAST("3000"),
    DIRECT_NEXT("4501"),
    DIRECT_BY_TIME("3001"),
    DIRECT_BATCH("1500 3001 pending 1499"),
    MULTI_LAST("3000 4500 pending 0"),
    UP_TO_SEQUENCE("1500 2900 pending 0"),
    UP_TO_TIME("1500 3000 pending 0"),
    GET_NEXT("3001"),
    GET_BY_TIME("3001"),
    DELETED_DETAILS("[2000]"),
    DELETE_LAST_OF_SUBJECT("null"),
    PURGE_SUBJECT("1499"),
    PURGE_KEEPING("2990"),
    LOWER_LIMIT("10"),
    LOWER_SUBJECT_LIMIT("300"),
    CREATE_BY_TIME("3000"),
    CREATE_WITH_COUNT("2501"),
    RESET("2501"),
    ROLLUP("6001");

    private final String answer;

    Request(String answer) {
      this.answer = answer;
    }
  }

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<String> answers = new ArrayList<>();
  private SimulatedServer server;
  private StreamConfig config;

  /** The time of the first message of the third run. */
  private long time;

  private void create(UnaryOperator<StreamConfig.Builder> changes) {
    server =
        new SimulatedServer(
            world,
            "n0",
            new SimulatedStore(world),
            new GroupHost.Limits(0, 500),
            (account, stream, status) -> {});
    config = changes.apply(SimulatedCluster.stream().numReplicas(1).allowRollupHdrs(true)).build();
    await(server.streams.create(config));
    await(server.streams.create(StreamConfig.builder().name("T").subjects(List.of("t")).build()));
    await(createConsumer(consumer("A").filterSubject("s.a")));
  }

  private void fill() {
    publish("S", "s.a", 1, RUN);
    publish("S", "s.b", RUN + 1, DELETED + 1);
    await(server.streams.deleteMessage("S", DELETED, false));
    publish("S", "s.b", DELETED + 2, 2 * RUN);
    publish("S", "s.a", 2 * RUN + 1, 2 * RUN + 100);
    // Before it is sealed, or its block would be cached for the gets of its neighbours.
    time = await(server.streams.get("S", new Get(2 * RUN + 1, "", "", 0), Record::time));
    publish("S", "s.a", 2 * RUN + 101, 3 * RUN);
    publish("S", "s.c", 3 * RUN + 1, 4 * RUN);
    publish("T", "t", 1, 4 * RUN);
    world.pass(10 * SECOND);
    // A checkpoint can leave a chunk that is too small for paging, and so evicts nothing.
    long evicting =
        LongStream.rangeClosed(RUN, 4 * RUN)
            .filter(server.stream("T").orElseThrow().messages().pages()::isPagedOut)
            .findFirst()
            .orElseThrow();
    await(server.streams.get("T", new Get(evicting, "", "t", 0), Record::time));
    for (long sequence : new long[] {1, DELETED, 2 * RUN, 3 * RUN}) {
      assertTrue(messages().pages().isPagedOut(sequence), sequence + " is resident");
    }
  }

  private void publish(String stream, String subject, int from, int to) {
    for (int number = from; number <= to; number++) {
      Message message = Message.of(subject, null, null, Integer.toString(number).getBytes(UTF_8));
      server.run(() -> server.streams.publish(stream, message));
      if (number % 100 == 0) {
        world.pass(SECOND / 100);
      }
    }
  }

  private StreamMessages messages() {
    return server.stream().orElseThrow().messages();
  }

  private <T> T await(CompletionStage<T> request) {
    return world.await(server.ask(request));
  }

  private static ConsumerConfig.Builder consumer(String name) {
    return SimulatedClients.worker().toBuilder().name(name).durableName(name);
  }

  private CompletionStage<Long> createConsumer(ConsumerConfig.Builder consumer) {
    return server
        .consumers
        .create("S", consumer.build(), AccountConsumers.Action.ANY, 0)
        .thenApply(ConsumerInfo::pending);
  }

  private void send(Request request) {
    Instant since = Instant.ofEpochSecond(0, time);
    switch (request) {
      case DIRECT_BY_SEQUENCE -> direct("'seq':500");
      case DIRECT_LAST -> direct("'last_by_subj':'s.b'");
      case DIRECT_NEXT -> direct("'seq':1,'next_by_subj':'*.c'");
      case DIRECT_BY_TIME -> direct("'start_time':'" + since + "'");
      case DIRECT_BATCH -> direct("'seq':1500,'next_by_subj':'s.a','batch':2");
      case MULTI_LAST -> direct("'multi_last':['s.a','s.b']");
      case UP_TO_SEQUENCE -> direct("'multi_last':['s.*'],'up_to_seq':2900");
      case UP_TO_TIME -> direct("'multi_last':['s.*'],'up_to_time':'" + since + "'");
      case GET_NEXT -> api(server.streams.get("S", new Get(1501, "", "s.a", 0), Record::sequence));
      case GET_BY_TIME -> api(server.streams.get("S", new Get(0, "", "", time), Record::sequence));
      case DELETED_DETAILS -> {
        Query<long[]> gaps = messages().queries().deleted(10);
        api(
            server.streams.info(
                "S",
                (same, waiter) -> gaps.advance(waiter),
                (info, same) -> Arrays.toString(gaps.result())));
      }
      case DELETE_LAST_OF_SUBJECT -> api(server.streams.deleteMessage("S", 2 * RUN, false));
      case PURGE_SUBJECT -> api(server.streams.purge("S", new Purge("s.b", 0, 0)));
      case PURGE_KEEPING -> api(server.streams.purge("S", new Purge("s.a", 0, 10)));
      case LOWER_LIMIT -> update(config.toBuilder().maxMsgs(10));
      case LOWER_SUBJECT_LIMIT -> update(config.toBuilder().maxMsgsPerSubject(100));
      case CREATE_BY_TIME ->
          api(
              createConsumer(
                  consumer("LATE")
                      .deliverPolicy(DeliverPolicy.BY_START_TIME)
                      .optStartTime(Optional.of(since))));
      case CREATE_WITH_COUNT ->
          api(
              createConsumer(
                  consumer("N")
                      .filterSubject("s.a")
                      .deliverPolicy(DeliverPolicy.BY_START_SEQUENCE)
                      .optStartSeq(500)));
      case RESET -> api(server.consumers.reset("S", "A", 500).thenApply(it -> it.info().pending()));
      case ROLLUP -> clients.request("s.b", "Nats-Rollup: sub", "", this::notePubAck);
    }
  }

  private void update(StreamConfig.Builder changed) {
    api(server.streams.update(changed.build()).thenApply(info -> info.state().messages()));
  }

  private void api(CompletionStage<?> request) {
    server
        .ask(request)
        .whenComplete(
            (value, failure) -> note(failure == null ? String.valueOf(value) : failure.toString()));
  }

  private void direct(String fields) {
    clients.request(
        "$JS.API.DIRECT.GET.S",
        "",
        "{" + fields.replace('\'', '"') + "}",
        answer -> {
          String headers = HeaderBlock.of(answer);
          if (headers.startsWith("NATS/1.0 204")) {
            note("pending " + HeaderBlock.value(headers, "Nats-Num-Pending"));
          } else {
            note(answer.payloadLength() > 0 ? new String(answer.payload(), UTF_8) : headers);
          }
        });
  }

  private void notePubAck(Message answer) {
    String body = new String(answer.payload(), UTF_8);
    JsonObject json = JsonObject.read(body);
    note(json.has("error") ? body : Long.toString(json.number("seq")));
  }

  private void note(String answer) {
    answers.add(answer.toLowerCase(Locale.ROOT).contains("cannot be read") ? UNREADABLE : answer);
  }

  private String answersAfter(int seconds) {
    world.pass(seconds * SECOND);
    String all = String.join(" ", answers);
    answers.clear();
    return all;
  }

  @AfterEach
  void neverBlocked() {
    assertEquals(0, server.store.probe.blockingReads);
    assertEquals("", server.shard().failure());
  }

  @ParameterizedTest
  @EnumSource(
      names = {"DELETE_LAST_OF_SUBJECT", "PURGE_SUBJECT", "PURGE_KEEPING", "LOWER_LIMIT", "ROLLUP"})
  void removesOnceAShortReadErrorIsOver(Request request) {
    create(same -> same);
    fill();
    server.store.isUnreadable = true;
    send(request);
    assertEquals("", answersAfter(5));
    server.store.isUnreadable = false;
    assertEquals(request.answer, answersAfter(5));
  }

  @ParameterizedTest
  @EnumSource
  void failsAloneWithOneAnswerAndWaitsAloneForAHangingRead(Request request) {
    create(same -> same);
    fill();

    server.store.isUnreadable = true;
    send(request);
    assertEquals(UNREADABLE, answersAfter(10));

    server.store.isUnreadable = false;
    server.store.loadTime = 100 * SECOND;
    send(request);
    clients.request("t", "", "", this::notePubAck);
    assertEquals("6001", answersAfter(1), "only the other stream answers");

    server.store.loadTime = SECOND / 1000;
    assertEquals(request.answer, answersAfter(110));
  }

  @Test
  void judgesConsumersWithoutALoad() {
    create(same -> same);
    fill();
    await(createConsumer(consumer("B").filterSubject("*.b")));
    assertTrue(messages().pages().isPagedOut(RUN + 1));
    world.pass(40 * SECOND);

    AccountConsumers.Survey survey = await(server.consumers.survey("S", 2));
    world.pass(SECOND);

    assertEquals(2, survey.late());
    Delay bound = await(server.consumers.info("S", "B")).delay().orElseThrow();
    assertTrue(bound.isApproximate() && bound.age() > 50 * SECOND, bound.toString());
    for (long sequence : new long[] {1, RUN + 1, 2 * RUN, 3 * RUN}) {
      assertTrue(messages().pages().isPagedOut(sequence), sequence + " was loaded");
    }
  }

  @Test
  void answersSearchesThatEvictEachOthersChunks() {
    create(same -> same);
    fill();
    List.of(
            Request.GET_BY_TIME,
            Request.CREATE_BY_TIME,
            Request.CREATE_WITH_COUNT,
            Request.DELETED_DETAILS,
            Request.DIRECT_NEXT)
        .forEach(this::send);
    world.pass(SECOND);
    assertEquals(
        List.of("2501", "3000", "3001", "4501", "[2000]"), answers.stream().sorted().toList());
  }

  @Test
  void answersAWaitingRequestWhenItsStreamIsDeleted() {
    create(same -> same);
    fill();
    server.store.loadTime = 1000 * SECOND;
    send(Request.GET_BY_TIME);
    assertEquals("", answersAfter(1));

    await(server.streams.delete("S"));
    assertTrue(answersAfter(1).endsWith("stream not found"));
  }

  @Test
  void deletesAConsumerAtOnceAndItsMessagesOnceTheyCanBeRead() {
    create(stream -> stream.retention(Retention.INTEREST));
    await(createConsumer(consumer("ALL")));
    fill();
    server.store.isUnreadable = true;

    await(server.consumers.delete("S", "ALL"));
    api(createConsumer(consumer("N")));
    assertEquals(UNREADABLE, answersAfter(40));
    assertEquals(4 * RUN - 1, messages().count());

    server.store.isUnreadable = false;
    assertEquals(2 * RUN, await(createConsumer(consumer("N"))));
    assertEquals(2 * RUN, messages().count());
  }

  @Test
  void removesAnAcknowledgedMessageOnceItsEntryCanBeRead() {
    create(stream -> stream.retention(Retention.WORKQUEUE));
    fill();
    List<String> replies = new ArrayList<>();
    String pull = "$JS.API.CONSUMER.MSG.NEXT.S.A";
    world.subscribe(clients, "deliveries", each -> replies.add(each.reply()));
    world.publish(clients, pull, Message.of(pull, "deliveries", null, new byte[0]));
    world.await("a delivery", () -> !replies.isEmpty());
    await(server.streams.get("T", new Get(RUN, "", "t", 0), Record::time));
    server.store.isUnreadable = true;

    clients.request(replies.get(0), "", "+ACK", answer -> note("confirmed"));
    assertEquals("confirmed", answersAfter(40));
    assertEquals(1, messages().firstSequence());

    server.store.isUnreadable = false;
    world.await("the removal", () -> messages().firstSequence() == 2);
  }

  @Test
  void decidesGuardsWithoutAReadAndExpiresOnceItCanRead() {
    create(stream -> stream.maxAge(Duration.ofMinutes(1)));
    fill();
    server.store.isUnreadable = true;

    clients.request(
        "s.d",
        "Nats-Expected-Last-Subject-Sequence: 6000\r\nNats-Expected-Last-Subject-Sequence-Subject: s.*",
        "",
        this::notePubAck);
    assertEquals("6001", answersAfter(100));
    assertEquals(1, messages().firstSequence());

    server.store.isUnreadable = false;
    world.await("the expiry", () -> messages().count() == 0);
  }

  @Test
  void expiresByTtlInMoreChunksThanTheCacheHolds() {
    create(stream -> stream.allowMsgTtl(true));
    for (int run = 0; run < 3; run++) {
      publish("S", "s.a", 1, RUN);
      clients.request("s.b", "Nats-TTL: 30s", "", this::notePubAck);
    }
    publish("S", "s.a", 1, RUN);
    publish("T", "t", 1, 4 * RUN);
    server.store.isUnreadable = true;
    world.pass(60 * SECOND);
    assertEquals(4 * RUN + 3, messages().count());

    server.store.isUnreadable = false;
    world.await("the expiry", () -> messages().count() == 4 * RUN);
  }

  @Test
  void sendsASnapshotWithItsGapsOnceItCanRead() {
    SimulatedCluster cluster =
        new SimulatedCluster(
            world, SimulatedCluster.stream().build(), new GroupHost.Limits(0, 16 << 10));
    cluster.found(3);
    server = cluster.leader().orElseThrow();
    await(server.streams.create(StreamConfig.builder().name("T").subjects(List.of("t")).build()));
    server.checkpointNow(); // or the gap would fall into a chunk that is too small for paging
    fill();
    String wiped =
        cluster.members().stream()
            .filter(each -> !each.equals(server))
            .findFirst()
            .orElseThrow()
            .name();
    cluster.members().forEach(each -> each.store.isUnreadable = true);

    cluster.server(wiped).crash();
    cluster.start(wiped, new SimulatedStore(world));
    world.pass(10 * SECOND);
    assertTrue(messages().pages().isPagedOut(1), "a read has blocked");

    cluster.members().forEach(each -> each.store.isUnreadable = false);
    cluster.awaitHealth();
    assertEquals(4 * RUN - 1, cluster.server(wiped).messages().size());
    assertEquals(server.messages(), cluster.server(wiped).messages());
  }

  @Test
  void deliversOnceItHasCountedOverOtherChunks() {
    create(same -> same);
    fill();
    await(server.consumers.reset("S", "A", 2 * RUN));
    await(server.streams.purge("S", new Purge("s.none", 0, 0))); // so that it counts again
    world.subscribe(clients, "deliveries", each -> note(each.reply().replaceAll(".*\\.", "")));
    String pull = "$JS.API.CONSUMER.MSG.NEXT.S.A";
    world.publish(clients, pull, Message.of(pull, "deliveries", null, new byte[0]));
    assertEquals("1499", answersAfter(1));
  }
}
