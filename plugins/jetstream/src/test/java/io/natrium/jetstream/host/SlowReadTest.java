package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every reader of stored messages, on a server whose loads end when the test says so. */
@Tag("slow")
class SlowReadTest {

  private static final long SECOND = SimulatedWorld.SECOND;
  private static final String GET = "$JS.API.DIRECT.GET.S";

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<String> answers = new ArrayList<>();
  private SimulatedCluster cluster;
  private SimulatedServer server;

  private void found(StreamConfig.Builder config) {
    cluster = new SimulatedCluster(world, config.build(), new GroupHost.Limits(0, 500));
    cluster.found(3);
    server = cluster.leader().orElseThrow();
    server.store.probe.holdsLoads = true;
  }

  private void foundWithMessages() {
    found(SimulatedCluster.stream());
    IntStream.range(0, 10).forEach(any -> clients.publish());
    world.pass(SECOND);
  }

  @AfterEach
  void neverBlocked() {
    assertEquals(0, server.store.probe.blockingReads);
  }

  /** Notes the payload of each answer, or else its status. */
  private void request(String subject, String headers, String body) {
    clients.request(
        subject,
        headers,
        body,
        answer ->
            answers.add(
                answer.payloadLength() > 0
                    ? new String(answer.payload(), UTF_8)
                    : HeaderBlock.of(answer).substring(9, 12)));
  }

  private List<String> answers() {
    world.pass(SECOND / 10);
    List<String> all = List.copyOf(answers);
    answers.clear();
    return all;
  }

  private void endLoads() {
    world.pass(SECOND / 100);
    assertTrue(server.store.probe.endLoads() > 0, "nothing was loaded");
    do {
      world.pass(SECOND / 100);
    } while (server.store.probe.endLoads() > 0);
  }

  private <T> T afterLoads(CompletionStage<T> request) {
    server.ask(request);
    endLoads();
    world.await(
        "an answer",
        () -> server.store.probe.endLoads() == 0 && request.toCompletableFuture().isDone());
    return world.await(request);
  }

  private void createConsumer(ConsumerConfig config) {
    world.await(server.ask(server.consumers.create("S", config, AccountConsumers.Action.ANY, 0)));
  }

  /** The leader changes and comes back, so that it has forgotten what it has decided. */
  private void leadAgain() {
    transferAway();
    SimulatedServer other = cluster.leader().orElseThrow();
    world.await(other.ask(other.group().orElseThrow().transferLeadership(server.name())));
  }

  private void transferAway() {
    cluster.awaitHealth();
    world.await(server.ask(server.group().orElseThrow().transferLeadership("")));
    cluster.awaitHealth();
  }

  @Test
  void keepsLeadingAndStoringWhileAConsumerWaits() {
    foundWithMessages();
    createConsumer(SimulatedClients.worker());
    clients.pull();
    world.pass(10 * SECOND);
    clients.publish();
    clients.pull();
    assertEquals(Set.of(), clients.delivered());
    endLoads();
    assertEquals(server, cluster.leader().orElseThrow());
    assertEquals(11, clients.delivered().size());
  }

  @Test
  void deliversNothingOfAConsumerThatWasDeletedMeanwhile() {
    foundWithMessages();
    createConsumer(SimulatedClients.worker());
    clients.pull();
    world.pass(SECOND / 100);
    world.await(server.ask(server.consumers.delete("S", "C")));
    endLoads();
    assertEquals(Set.of(), clients.delivered());
  }

  @Test
  void answersTheGetsOfARequesterInOrder() {
    foundWithMessages();
    request(GET, "", "{\"seq\":1}");
    endLoads();
    assertEquals(List.of("m0"), answers());
    request(GET, "", "{\"seq\":2,\"batch\":2}");
    request(GET, "", "{\"seq\":1}");
    request(GET, "", "{\"seq\":99}");
    request(GET, "", "{\"multi_last\":[\"s.3\",\"s.4\"]}");
    request(GET + ".s.0", "", "");
    request(GET, "", "{\"seq\":1,\"next_by_subj\":\"s.4\"}");
    world.subscribe(clients, "other.1", answer -> answers.add("other"));
    world.publish(clients, GET, Message.of(GET, "other.1", null, "{\"seq\":1}".getBytes(UTF_8)));
    assertEquals(List.of("other"), answers());
    endLoads();
    assertEquals(List.of("m1", "m2", "204", "m0", "404", "m8", "m9", "204", "m5", "m4"), answers());
  }

  @Test
  void choosesTheLastMessagesAgainAfterWaiting() {
    found(SimulatedCluster.stream().maxMsgsPerSubject(1));
    request("s.a", "", "a1");
    request("s.b", "", "b1");
    answers();
    request(GET, "", "{\"multi_last\":[\"s.*\"]}");
    answers();
    request("s.b", "", "b2");
    answers();
    endLoads();
    assertEquals(List.of("a1", "b2", "204"), answers());
  }

  @Test
  void relaysAWaitingGetToItsSuccessor() {
    foundWithMessages();
    request(GET + ".s.0", "", "");
    transferAway();
    endLoads();
    assertEquals(List.of("m5"), answers());
  }

  @Test
  void failsAGetOfTheApiAfterItHasStoppedLeading() {
    foundWithMessages();
    CompletionStage<Long> get =
        server.ask(server.streams.get("S", new AccountStreams.Get(1, "", "", 0), Record::sequence));
    transferAway();
    endLoads();
    assertTrue(get.toCompletableFuture().isCompletedExceptionally());
  }

  @Test
  void findsExactTimes() {
    found(SimulatedCluster.stream());
    world.latency = 1_000;
    for (int i = 0; i < 40; i++) {
      clients.publish();
      world.pass(100_000);
    }
    world.pass(SECOND);
    long first = afterLoads(time(1));
    server.store.probe.evict();
    assertEquals(first, afterLoads(server.streams.info("S")).state().firstTime());
    long time = afterLoads(time(25));
    server.store.probe.evict();
    AccountStreams.Get since = new AccountStreams.Get(0, "", "", time);
    assertEquals(25, afterLoads(server.streams.get("S", since, Record::sequence)));
    server.store.probe.evict();
    ConsumerConfig config =
        SimulatedClients.worker().toBuilder()
            .deliverPolicy(DeliverPolicy.BY_START_TIME)
            .optStartTime(Optional.of(Instant.ofEpochSecond(0, time + 1)))
            .build();
    assertEquals(
        15,
        afterLoads(server.consumers.create("S", config, AccountConsumers.Action.ANY, 0)).pending());
  }

  private CompletionStage<Long> time(long sequence) {
    return server.streams.get("S", new AccountStreams.Get(sequence, "", "", 0), Record::time);
  }

  @Test
  void parksThePublishesOfACounterInOrderAndNoOthers() {
    found(SimulatedCluster.stream().allowMsgCounter(true));
    StreamConfig other = StreamConfig.builder().name("T").subjects(List.of("t")).build();
    world.await(server.ask(server.streams.create(other)));
    request("s.a", "Nats-Incr: 5", "");
    answers();
    leadAgain();
    request("s.a", "Nats-Incr: 1", "");
    request("s.b", "Nats-Incr: 1", "");
    request("t", "", "");
    assertEquals(List.of("{\"stream\":\"T\",\"seq\":1}"), answers());
    CompletionStage<Long> last = server.streams.read("S", StoredMessages::lastSequence);
    assertEquals(3, afterLoads(last));
    assertEquals(
        List.of(
            "{\"stream\":\"S\",\"seq\":2,\"val\":\"6\"}",
            "{\"stream\":\"S\",\"seq\":3,\"val\":\"1\"}"),
        answers());
  }

  @Test
  void refusesWhatIsTooMuchToPark() {
    found(SimulatedCluster.stream().allowMsgCounter(true));
    request("s.a", "Nats-Incr: 5", "");
    answers();
    leadAgain();
    request("s.a", "Nats-Incr: 1", "");
    request(GET + ".s.a", "", "");
    String large = " ".repeat(1 << 20);
    for (String subject : List.of("s.a", GET)) {
      for (int i = 0; answers().isEmpty(); i++) {
        assertTrue(i < 64, "nothing is refused");
        request(subject, "", large);
      }
    }
    endLoads();
    assertTrue(answers().contains("{\"stream\":\"S\",\"seq\":2,\"val\":\"6\"}"));
  }

  @Test
  void firesSchedulesAndLeavesMarkersOnceTheirMessagesAreLoaded() {
    found(
        SimulatedCluster.stream()
            .allowMsgTtl(true)
            .allowMsgSchedules(true)
            .allowRollupHdrs(true)
            .subjectDeleteMarkerTtl(Duration.ofMinutes(1))
            .maxMsgsPerSubject(1));
    request("s.short", "Nats-TTL: 5s", "");
    request("s.value", "", "copied");
    request(
        "s.plan",
        "Nats-Schedule: @at 2027-01-15T08:00:08Z\r\nNats-Schedule-Target: s.due\r\n"
            + "Nats-Schedule-Source: s.value",
        "");
    world.pass(15 * SECOND);
    assertEquals(Set.of(1L, 2L, 3L), server.messages().keySet());
    endLoads();
    world.pass(SECOND);
    assertEquals(Map.of(2L, "copied", 4L, "", 5L, "copied"), server.messages());
  }

  @Test
  void sendsASnapshotOnceItsMessagesAreLoaded() {
    foundWithMessages();
    SimulatedServer wiped =
        cluster.members().stream().filter(each -> each != server).findFirst().orElseThrow();
    wiped.crash();
    cluster.start(wiped.name(), new SimulatedStore(world));
    world.pass(20 * SECOND);
    assertEquals(1, server.store.probe.endLoads(), "repeated fetches begin no more loads");
    endLoads();
    cluster.awaitHealth();
    assertEquals(server, cluster.leader().orElseThrow());
    assertEquals(clients.stored(), cluster.server(wiped.name()).messages());
  }
}
