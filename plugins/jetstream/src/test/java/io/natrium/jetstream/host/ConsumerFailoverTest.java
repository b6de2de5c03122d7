package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the workers of a replicated consumer see when its leader dies. */
class ConsumerFailoverTest {

  private static final String CHANGE = "409 Leadership Change";

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<Message> got = new ArrayList<>();
  private SimulatedCluster cluster;

  private void start(Retention retention, int jobs, UnaryOperator<ConsumerConfig.Builder> changes) {
    cluster =
        new SimulatedCluster(
            world,
            SimulatedCluster.stream().retention(retention).build(),
            new GroupHost.Limits(0, 500));
    cluster.found(3);
    ConsumerConfig.Builder config = SimulatedClients.worker().toBuilder();
    ConsumerConfig worker = changes.apply(config.ackWait(Duration.ofHours(1))).build();
    world.await(
        leader().ask(leader().consumers.create("S", worker, AccountConsumers.Action.ANY, 0)));
    world.subscribe(clients, "mine", got::add);
    IntStream.range(0, jobs).forEach(any -> clients.publish());
    world.await("acknowledgements", () -> clients.stored().size() == jobs);
  }

  private SimulatedServer leader() {
    world.await("a leader", () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private void send(String subject, String reply, String body) {
    world.publish(clients, subject, Message.of(subject, reply, null, body.getBytes(UTF_8)));
  }

  private void pull(String body) {
    send("$JS.API.CONSUMER.MSG.NEXT.S.C", "mine", body.replace('\'', '"'));
  }

  private void killLeader() {
    leader().crash();
    leader();
    world.pass(SECOND);
  }

  /** Statuses, and "sequence x deliveries" of messages, since the last call. */
  private List<String> take() {
    List<String> texts = got.stream().map(ConsumerFailoverTest::text).toList();
    got.clear();
    return texts;
  }

  private static String text(Message message) {
    if (message.replyLength() == 0) {
      return HeaderBlock.of(message).lines().findFirst().orElseThrow().substring(9);
    }
    String[] tokens = message.reply().split("\\.", -1);
    return Long.parseLong(tokens[5]) + "x" + Long.parseLong(tokens[4]);
  }

  private List<ConsumerInfo> list(SimulatedServer server) {
    return world.await(server.ask(server.consumers.list("S")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void nextLeaderKnowsEveryDeliveryThatAWorkerHas(int maxDeliver) {
    start(Retention.LIMITS, 4, config -> config.maxDeliver(maxDeliver));
    pull("2");
    world.await("two jobs", () -> got.size() == 2);
    killLeader();
    pull("{'batch':4,'no_wait':true}");
    world.pass(SECOND);
    assertEquals(List.of("1x1", "2x1", "3x1", "4x1", "404 No Messages"), take());
  }

  @Test
  void nextLeaderKnowsARedelivery() {
    start(Retention.LIMITS, 1, config -> config.maxDeliver(2));
    pull("1");
    world.await("the job", () -> got.size() == 1);
    send(got.get(0).reply(), null, "-NAK");
    pull("1");
    world.await("the job again", () -> got.size() == 2);
    killLeader();
    send(got.get(1).reply(), null, "-NAK");
    pull("{'batch':1,'expires':500000000}");
    world.pass(SECOND);
    assertEquals(List.of("1x1", "1x2", "408 Request Timeout"), take());
  }

  @Test
  void leaderWithoutAMajorityDeliversNothingAndEndsThePullOnce() {
    start(Retention.LIMITS, 2, config -> config);
    SimulatedServer alone = leader();
    cluster.members().stream().filter(each -> each != alone).forEach(SimulatedServer::crash);
    pull("2");
    world.pass(10 * SECOND);
    assertEquals(List.of(CHANGE), take());
  }

  @Test
  void nextLeaderEndsAWaitingPullSoThatTheDurableStays() {
    start(Retention.INTEREST, 0, config -> config.inactiveThreshold(Duration.ofSeconds(10)));
    pull("{'batch':10,'expires':60000000000}");
    world.pass(100 * MILLISECOND);
    killLeader();
    assertEquals(List.of(CHANGE), take());
    pull("{'batch':10,'expires':60000000000}");
    world.pass(30 * SECOND);
    clients.publish();
    world.pass(SECOND);
    assertEquals(List.of("1x1"), take());
  }

  @Test
  void waitingPullSurvivesAnUpdateAndIsEndedOnlyOnce() {
    start(Retention.LIMITS, 0, config -> config);
    pull("1");
    world.pass(100 * MILLISECOND);
    ConsumerConfig changed = list(leader()).get(0).config().toBuilder().maxDeliver(7).build();
    world.await(
        leader().ask(leader().consumers.create("S", changed, AccountConsumers.Action.ANY, 0)));
    SimulatedServer first = leader();
    killLeader();
    assertEquals(List.of(CHANGE), take());
    cluster.start(first.name(), first.store);
    cluster.awaitHealth();
    killLeader();
    assertEquals(List.of(), take());
  }

  @Test
  void nextLeaderLeavesAPullAloneThatHasEnded() {
    start(Retention.LIMITS, 0, config -> config);
    pull("{'batch':1,'expires':500000000}");
    world.pass(SECOND);
    killLeader();
    assertEquals(List.of("408 Request Timeout"), take());
  }

  @Test
  void transferEndsAWaitingPullOnce() {
    start(Retention.LIMITS, 0, config -> config);
    pull("1");
    world.pass(SECOND);
    world.await(leader().ask(leader().group().orElseThrow().transferLeadership("")));
    world.pass(SECOND);
    assertEquals(List.of(CHANGE), take());
  }

  @Test
  void ackIsCommittedWithTheRemovalOfItsJob() {
    start(Retention.WORKQUEUE, 3, config -> config);
    pull("3");
    world.await("the jobs", () -> got.size() == 3);
    world.pass(SECOND);
    got.forEach(each -> send(each.reply(), null, "+ACK"));
    world.await("the removal", () -> leader().messages().isEmpty());
    killLeader();
    assertEquals(3, list(leader()).get(0).ackFloor().streamSeq());
    assertEquals(List.of(), terminated());
  }

  @ParameterizedTest
  @EnumSource(names = {"WORKQUEUE", "INTEREST"})
  void backupFindsNoMessageThatItsConsumersHaveAcknowledged(Retention retention) {
    start(retention, 3, config -> config);
    pull("2");
    world.await("the jobs", () -> got.size() == 2);
    world.pass(SECOND);
    SimulatedServer leader = leader();
    cluster.members().stream()
        .filter(each -> each != leader)
        .forEach(each -> each.pause(SECOND / 5));
    got.forEach(each -> send(each.reply(), null, "+ACK"));
    world.pass(SECOND / 20);

    List<ConsumerSnapshot> saved = world.await(leader.ask(leader.consumers.snapshots("S")));

    assertEquals(2, saved.get(0).floor().sequence());
    assertEquals(Set.of(3L), leader.messages().keySet());
  }

  @Test
  void listingAtAFollowerPublishesNothing() {
    start(Retention.LIMITS, 1, config -> config);
    pull("1");
    world.await("the job", () -> got.size() == 1);
    world.await(leader().ask(leader().streams.deleteMessage("S", 1, false)));
    cluster.awaitHealth();
    SimulatedServer follower =
        cluster.members().stream().filter(each -> each != leader()).findFirst().orElseThrow();
    assertEquals(0, list(follower).get(0).ackPending());
    assertEquals(List.of(), terminated());
    list(leader());
    assertTrue(terminated().size() == 1, "the leader says once that the message is gone");
  }

  private List<String> terminated() {
    return world.advisories.stream().filter(each -> each.contains("MSG_TERMINATED")).toList();
  }
}
