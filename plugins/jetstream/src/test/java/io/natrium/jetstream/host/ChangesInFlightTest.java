package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.RemovalPlan;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that meet a change whose fsync has not ended, with one replica and with three. */
@Tag("slow")
class ChangesInFlightTest {

  private static final AccountStreams.Purge ALL = new AccountStreams.Purge("", 0, 0);
  private static final String NO_KEY = "Nats-Expected-Last-Subject-Sequence: 0";
  private static final String GET = "$JS.API.DIRECT.GET.S.s.a";
  private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.S.C";

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<String> answers = new ArrayList<>();
  private SimulatedCluster cluster;
  private SimulatedServer server;

  private void found(int replicas, StreamConfig.Builder config) {
    cluster = new SimulatedCluster(world, config.build(), new GroupHost.Limits(0, 500));
    if (replicas == 1) {
      server = cluster.server("a");
      await(server.streams.create(config.build()));
    } else {
      cluster.found(replicas);
      server = cluster.leader().orElseThrow();
    }
    await(
        server.streams.create(
            StreamConfig.builder().name("T").subjects(List.of("t")).allowDirect(true).build()));
    world.subscribe(clients, "answer", answer -> answers.add(summary(answer)));
  }

  private static String summary(Message answer) {
    String status = HeaderBlock.of(answer);
    if (answer.payloadLength() == 0) {
      return status.startsWith("NATS/1.0 ") ? status.substring(9, 12) : "ok";
    }
    JsonObject ack = JsonObject.read(new String(answer.payload(), UTF_8));
    if (ack.has("error")) {
      return "error " + ack.object("error").number("err_code");
    }
    return ack.has("val") ? "val " + ack.text("val") : "seq " + ack.number("seq");
  }

  private <T> T await(CompletionStage<T> request) {
    return world.await(server.ask(request));
  }

  private void send(String subject, String header) {
    byte[] block = header.isEmpty() ? null : ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8);
    world.publish(clients, subject, Message.of(subject, "answer", block, new byte[0]));
  }

  private List<String> answers() {
    world.pass(SECOND / 10);
    List<String> all = List.copyOf(answers);
    answers.clear();
    return all;
  }

  private List<String> ask(String subject, String header) {
    send(subject, header);
    return answers();
  }

  private void hang(boolean isHanging) {
    SimulatedCluster.NAMES.forEach(name -> cluster.server(name).store.isHanging = isHanging);
  }

  /** Lets a request begin, and holds its fsync until {@link #release}. */
  private <T> CompletableFuture<T> hold(CompletionStage<T> request) {
    hang(true);
    server.ask(request);
    world.pass(10 * MILLISECOND);
    return request.toCompletableFuture();
  }

  private List<String> release() {
    world.pass(10 * MILLISECOND);
    hang(false);
    return answers();
  }

  private CompletionStage<?> createConsumer() {
    return server.consumers.create("S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0);
  }

  private static int errorOf(CompletableFuture<?> request) {
    return ApiError.of(assertThrows(CompletionException.class, () -> request.getNow(null)))
        .errCode();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldAnswerWhatFollowsADeletion(int replicas) {
    found(replicas, SimulatedCluster.stream());
    send("s.a", "");
    hold(server.streams.delete("S"));
    CompletableFuture<?> update =
        hold(server.streams.update(SimulatedCluster.stream().maxMsgs(5).build()));
    CompletableFuture<?> purge = hold(server.streams.purge("S", ALL));
    CompletableFuture<?> again = hold(server.streams.delete("S"));
    send("t", "");

    assertEquals(List.of("error 10059", "seq 1"), release().stream().sorted().toList());
    assertEquals(
        List.of(10059, 10059, 10059), List.of(errorOf(update), errorOf(purge), errorOf(again)));
    assertEquals(List.of("T"), server.streams.names());
  }

  @Test
  void shouldAnswerPublishesWithoutAQuorumWhenTheirStreamIsDeleted() {
    found(3, SimulatedCluster.stream());
    hang(true);
    assertEquals(List.of(), ask("s.a", ""));
    server.ask(server.streams.delete("S"));
    assertEquals(List.of("error 10059"), release());
  }

  @Test
  void shouldServeAStreamWhoseDeletionIsNotStored() {
    found(1, SimulatedCluster.stream());
    server.store.full(true);
    CompletableFuture<?> deletion = hold(server.streams.delete("S"));
    release();
    server.store.full(false);
    assertEquals(10023, errorOf(deletion));
    assertEquals(List.of("seq 1"), ask("s.a", ""));
    await(server.streams.delete("S"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldAnswerReadersThatWereOnTheirWayToADeletedStream(int replicas) {
    found(replicas, SimulatedCluster.stream());
    await(createConsumer());
    ask("s.a", "");
    server.store.slowness = 1;
    send(GET, "");
    send(PULL, "");
    server.ask(server.streams.delete("S"));
    assertEquals(List.of("503", "503"), answers());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCountFromZeroBehindAPurgeOrADeletedMessage(int replicas) {
    found(replicas, SimulatedCluster.stream().allowMsgCounter(true));
    ask("s.a", "Nats-Incr: 100");
    hold(server.streams.purge("S", ALL));
    send("s.a", "Nats-Incr: 10");
    assertEquals(List.of("val 10"), release());
    hold(server.streams.deleteMessage("S", 2, false));
    send("s.a", "Nats-Incr: 1");
    assertEquals(List.of("val 1"), release());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCountFromZeroBehindAPurgeInBatches(int replicas) {
    found(replicas, SimulatedCluster.stream().allowMsgCounter(true));
    int count = 2 * RemovalPlan.BATCH + 1;
    IntStream.range(0, count).forEach(any -> send("s.a", "Nats-Incr: 1"));
    world.await("PubAcks", () -> answers.size() == count);
    answers.clear();
    CompletableFuture<Long> purge =
        hold(server.streams.purge("S", new AccountStreams.Purge("s.a", 0, 0)));
    send("s.a", "Nats-Incr: 1");
    assertEquals(List.of("val 1"), release());
    assertEquals(count, await(purge));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCheckGuardsAndLimitsBehindAPurge(int replicas) {
    found(replicas, SimulatedCluster.stream().maxMsgs(1).discard(Discard.NEW));
    ask("s.a", "");
    hold(server.streams.purge("S", ALL));
    send("s.a", "Nats-Expected-Last-Subject-Sequence: 1");
    send("s.a", NO_KEY);
    assertEquals(List.of("error 10071", "seq 2"), release());
    hold(server.streams.purge("S", ALL));
    send("s.b", "");
    assertEquals(List.of("seq 3"), release());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCheckAGuardBehindMessagesThatRemoveOthers(int replicas) {
    found(replicas, SimulatedCluster.stream().maxMsgs(2).allowRollupHdrs(true));
    send("s.a", "");
    send("s.b", "Nats-Rollup: all");
    send("s.a", NO_KEY);
    send("s.c", "");
    send("s.b", NO_KEY);
    assertEquals(List.of("seq 1", "seq 2", "seq 3", "seq 4", "seq 5"), answers());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldHideAnUnwantedRollupFromAGuard(int replicas) {
    found(
        replicas,
        SimulatedCluster.stream().retention(Retention.INTEREST).maxMsgs(9).allowRollupHdrs(true));
    send("s.a", "Nats-Rollup: sub");
    send("s.a", NO_KEY);
    assertEquals(List.of("seq 1", "seq 2"), answers());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldChangeNothingBehindASeal(int replicas) {
    found(replicas, SimulatedCluster.stream());
    ask("s.a", "");
    hold(server.streams.update(SimulatedCluster.stream().sealed(true).build()));
    CompletableFuture<?> purge = hold(server.streams.purge("S", ALL));
    send("s.a", "");
    assertEquals(List.of("error 10109"), release());
    assertEquals(10109, errorOf(purge));
    assertEquals(Set.of(1L), server.messages().keySet());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldKeepNoMessageWhoseLastConsumerLeftMeanwhile(int replicas) {
    found(replicas, SimulatedCluster.stream().retention(Retention.INTEREST));
    await(createConsumer());
    hang(true);
    ask("s.a", "");
    hold(server.consumers.delete("S", "C"));
    send("s.a", "");
    assertEquals(List.of("seq 1", "seq 2"), release());
    assertEquals(Map.of(), server.messages());
  }

  @Test
  void shouldFireNoScheduleThatIsBeingPurged() {
    found(1, SimulatedCluster.stream().allowMsgSchedules(true).allowRollupHdrs(true));
    assertEquals(
        List.of("seq 1"), ask("s.plan", "Nats-Schedule: @every 5s\r\nNats-Schedule-Target: s.due"));
    hold(server.streams.purge("S", ALL));
    world.pass(10 * SECOND);
    release();
    assertEquals(0, await(server.streams.info("S")).state().messages());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldKeepLiveMessagesWhenOneIsDueByTtlAndByAge(int replicas) {
    Duration life = Duration.ofSeconds(1);
    found(
        replicas,
        SimulatedCluster.stream()
            .maxAge(life)
            .allowMsgTtl(true)
            .allowRollupHdrs(true)
            .subjectDeleteMarkerTtl(life));
    send("s.a", "Nats-TTL: 1s");
    ask("s.a", "Nats-TTL: never");
    server.pause(2 * SECOND);
    world.pass(2 * SECOND);
    ask("t", "");
    assertEquals(Set.of(2L), server.messages().keySet());
  }

  @Test
  void shouldServeOtherStreamsWhileOneWaitsForItsQuorum() {
    found(3, SimulatedCluster.stream().maxMsgs(1).discard(Discard.NEW));
    hang(true);
    server.store.isHanging = false;
    send("s.a", "");
    ask("s.a", "");
    CompletableFuture<?> waiting = server.ask(server.streams.info("S")).toCompletableFuture();
    assertEquals(List.of("seq 1"), ask("t", ""));
    assertEquals(1, await(server.streams.info("T")).state().messages());
    assertFalse(waiting.isDone());
    assertEquals(List.of("seq 1", "error 10077"), release());
  }

  @Test
  void shouldConfirmNothingOfAFailedBatch() {
    found(1, SimulatedCluster.stream());
    ask("s.a", "");
    server.store.full(true);
    CompletableFuture<?> first = hold(createConsumer());
    CompletableFuture<?> repeated = hold(createConsumer());
    send("s.b", "");
    send("s.b", NO_KEY);
    assertEquals(List.of("error 10023", "error 10023"), release());
    assertEquals(errorOf(first), errorOf(repeated));
    ask(PULL, "");
    assertEquals(List.of("503"), ask("$JS.ACK.S.C.1.1.1.0.0", ""));
  }

  @Test
  void shouldAnswerTheAcknowledgementOfADeliveryFromBeforeAReset() {
    found(1, SimulatedCluster.stream());
    await(createConsumer());
    ask("s.a", "");
    ask(PULL, "");
    await(server.consumers.reset("S", "C", 1));
    assertEquals(List.of("503"), ask("$JS.ACK.S.C.1.1.1.0.0", ""));
  }

  /** With a limit that discards old messages, a job leaves the stream only with its record. */
  @ParameterizedTest
  @ValueSource(longs = {-1, 10})
  void shouldRemoveAJobThatWasAcknowledgedWhileTheDiskWasFull(long maxMessages) {
    found(1, SimulatedCluster.stream().retention(Retention.WORKQUEUE).maxMsgs(maxMessages));
    await(createConsumer());
    ask("s.a", "");
    ask("s.a", "");
    ask(PULL, "");
    server.store.full(true);
    ask("$JS.ACK.S.C.1.1.0.0.0", "");
    server.store.full(false);
    world.eventually(() -> assertEquals(Set.of(2L), server.messages().keySet()));
  }

  @Test
  void shouldBackUpTheConsumersOfAWorkQueueWhileTheDiskIsFull() {
    found(1, SimulatedCluster.stream().retention(Retention.WORKQUEUE));
    await(createConsumer());
    ask("s.a", "");
    ask(PULL, "");
    server.store.full(true);
    ask("$JS.ACK.S.C.1.1.0.0.0", "");
    assertEquals(1, await(server.consumers.snapshots("S")).get(0).floor().sequence());
    assertEquals(Set.of(), server.messages().keySet());
  }

  @Test
  void shouldNotTakeNoRespondersForAnAcknowledgement() {
    found(1, SimulatedCluster.stream().retention(Retention.WORKQUEUE));
    await(createConsumer());
    ask("s.a", "");
    ask(PULL, "");
    String ack = "$JS.ACK.S.C.1.1.0.0.0";
    world.publish(
        clients, ack, Message.of(ack, null, "NATS/1.0 503\r\n\r\n".getBytes(UTF_8), new byte[0]));
    answers();
    assertEquals(Set.of(1L), server.messages().keySet());
  }

  @Test
  void shouldFailOnlyTheReadThatMeetsAnError() {
    found(1, SimulatedCluster.stream());
    ask("s.a", "");
    server.store.probe.readError = new OutOfMemoryError("as the test wants");
    CompletableFuture<?> get =
        server
            .streams
            .get("S", new AccountStreams.Get(1, "", "", 0), Record::sequence)
            .toCompletableFuture();
    assertEquals(List.of("500"), ask(GET, ""));
    assertEquals(10051, errorOf(get));
    server.store.probe.readError = null;
    assertEquals(List.of("ok"), ask(GET, ""));
  }

  private String stallAfter(int seconds) {
    for (int i = 0; i < seconds; i++) {
      server.run(server.shard().watchdog()::check);
      world.pass(SECOND);
    }
    return server.shard().watchdog().stall();
  }

  @Test
  void shouldReportAnFsyncThatHangsUntilItEnds() {
    found(1, SimulatedCluster.stream());
    hang(true);
    send("s.a", "");
    assertEquals("", stallAfter(29));
    assertTrue(stallAfter(3).endsWith("30 s: writes wait for an fsync or a sealing"));
    release();
    assertEquals("", stallAfter(2));
  }

  @Test
  void shouldReportNoWaitForAQuorumOrForMessages() {
    found(3, SimulatedCluster.stream());
    await(createConsumer());
    ask(PULL, "");
    hang(true);
    server.store.isHanging = false;
    ask("s.a", "");
    server.ask(server.streams.info("S"));
    assertEquals("", stallAfter(40));
  }

  private void fill(String subject, int count) {
    IntStream.range(0, count)
        .forEach(
            key ->
                world.publish(
                    clients,
                    subject.formatted(key),
                    Message.of(subject.formatted(key), null, null, new byte[0])));
    world.await("the messages", () -> count() >= count);
  }

  private long count() {
    return server.streams.find("S").orElseThrow().messages().count();
  }

  private void acknowledgeNext() {
    List<String> acks = new ArrayList<>();
    world.subscribe(clients, "jobs", job -> acks.add(job.reply()));
    world.publish(clients, PULL, Message.of(PULL, "jobs", null, new byte[0]));
    world.await("a job", () -> !acks.isEmpty());
    hang(true);
    world.publish(clients, acks.get(0), Message.of(acks.get(0), null, null, new byte[0]));
  }

  @ParameterizedTest
  @CsvSource({"1, ''", "3, ''", "1, " + NO_KEY, "3, " + NO_KEY})
  void shouldSeeTheRoomThatAnAcknowledgementHasMade(int replicas, String guard) {
    found(
        replicas,
        SimulatedCluster.stream()
            .retention(Retention.WORKQUEUE)
            .maxMsgsPerSubject(1)
            .discard(Discard.NEW)
            .discardNewPerSubject(true));
    await(createConsumer());
    ask("s.a", "");
    acknowledgeNext();
    send("s.a", guard);
    send("s.a", "");
    assertEquals(List.of("seq 2", "error 10077"), release());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldEvictNothingWhereAnAcknowledgementHasMadeRoom(int replicas) {
    found(replicas, SimulatedCluster.stream().retention(Retention.WORKQUEUE).maxMsgs(2));
    await(
        server.consumers.create(
            "S",
            SimulatedClients.worker().toBuilder().filterSubject("s.b").build(),
            AccountConsumers.Action.ANY,
            0));
    ask("s.a", "");
    ask("s.b", "");
    acknowledgeNext();
    send("s.b", "");
    assertEquals(List.of("seq 3"), release());
    assertEquals(2, count());
  }

  @ParameterizedTest
  @CsvSource({"1, s.k.%d, s.k.0, all, 1", "3, s.k.%d, s.k.*, sub, 2", "1, s.k.0, s.k.0, sub, 2"})
  void shouldHideARollupThatTakesSeveralRounds(
      int replicas, String keys, String subject, String kind, long left) {
    found(
        replicas,
        SimulatedCluster.stream().allowRollupHdrs(true).maxMsgs(20_001).subjects(List.of("s.>")));
    fill(keys, 20_000);
    ask("s.a", "");
    StreamMessages messages = server.streams.find("S").orElseThrow().messages();
    List<CompletionStage<StreamInfo>> infos = new ArrayList<>();
    Waiter reader = Waiter.detached();
    messages
        .deferred()
        .onStep(
            () -> {
              if (messages.isRemoving()) {
                infos.add(server.streams.info("S"));
                assertEquals(
                    ReadResult.PENDING, messages.queries().read(20_000, new Record(), reader));
              }
            });
    send(subject, "Nats-Rollup: " + kind);
    assertEquals(List.of("seq 20002"), answers());
    assertTrue(infos.size() >= 2, infos.size() + " rounds");
    infos.forEach(info -> assertEquals(left, await(info).state().messages()));
    world.pass(2 * SECOND);
    for (String name : SimulatedCluster.NAMES) {
      cluster
          .server(name)
          .streams
          .find("S")
          .ifPresent(copy -> assertEquals(left, copy.messages().count()));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCheckWildcardGuardsOverManySubjectsInOrder(int replicas) {
    found(replicas, SimulatedCluster.stream().subjects(List.of("s.>")));
    fill("s.k.%d", 40_000);
    ask("s.a", "");
    String guard =
        "Nats-Expected-Last-Subject-Sequence-Subject: s.k.*\r\nNats-Expected-Last-Subject-Sequence: ";
    hang(true);
    send("s.b", guard + 39_999);
    send("s.k.7", guard + 40_000);
    send("s.b", "");
    send("s.b", guard + 40_000);
    send("s.b", guard + 40_002);
    assertEquals(
        List.of("error 10071", "seq 40002", "seq 40003", "error 10071", "seq 40004"), release());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldCheckWildcardGuardsAgainstManyMessagesInFlight(int replicas) {
    found(replicas, SimulatedCluster.stream().subjects(List.of("s.>")));
    fill("s.%d.created", 30);
    long[] last = new long[40];
    Arrays.setAll(last, entity -> entity < 30 ? entity + 1 : 0);
    long next = 31;
    Random random = new Random(7);
    List<String> expected = new ArrayList<>();
    hang(true);
    for (int i = 0; i < 200; i++) {
      int entity = random.nextInt(last.length);
      boolean isStale = random.nextInt(4) == 0;
      send(
          "s." + entity + ".e" + random.nextInt(3),
          "Nats-Expected-Last-Subject-Sequence-Subject: s.%d.*\r\n".formatted(entity)
              + "Nats-Expected-Last-Subject-Sequence: "
              + (isStale ? Math.abs(last[entity] - 1) : last[entity]));
      expected.add(isStale ? "error 10071" : "seq " + next);
      last[entity] = isStale ? last[entity] : next++;
    }
    assertEquals(expected, release());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRecoverAWholeRollupAfterACrashAmidItsRounds(boolean wantsCheckpoint) {
    found(1, SimulatedCluster.stream().allowRollupHdrs(true));
    fill("s.%d", 20_000);
    server.stream().orElseThrow().messages().deferred().onStep(() -> server.pause(SECOND));
    send("s.a", "Nats-Rollup: all");
    assertEquals(List.of("seq 20001"), answers());
    assertTrue(count() > 1);
    if (wantsCheckpoint) {
      server.stream().orElseThrow().messages().deferred().onStep(() -> {});
      server.checkpointNow();
    }
    server.crash(true);
    cluster.start("a", server.store);
    assertEquals(Set.of(20_001L), cluster.server("a").messages().keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldShowAllOfAPurgeOrAnAckThatCoversManyPendingMessages(boolean purges) {
    found(1, SimulatedCluster.stream().retention(Retention.INTEREST));
    await(
        server.consumers.create(
            "S",
            SimulatedClients.worker().toBuilder()
                .ackPolicy(AckPolicy.ALL)
                .ackWait(Duration.ofHours(1))
                .maxAckPending(20_000)
                .build(),
            AccountConsumers.Action.ANY,
            0));
    fill("s.a", 20_000);
    List<String> acks = new ArrayList<>();
    world.subscribe(clients, "jobs", job -> acks.add(job.reply()));
    world.publish(clients, PULL, Message.of(PULL, "jobs", null, "20001".getBytes(UTF_8)));
    world.await("the jobs", () -> acks.size() == 20_000);
    if (purges) {
      await(server.streams.purge("S", ALL));
    } else {
      send(acks.get(19_999), "");
      world.await("a removal", () -> count() < 20_000);
    }
    assertEquals(0, await(server.streams.info("S")).state().messages());
    send("s.a", "");
    world.await("the next job", () -> acks.size() > 20_000);
    assertEquals(1, await(server.consumers.info("S", "C")).ackPending());
  }
}
