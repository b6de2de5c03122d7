package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct gets that meet a copy whose fsync has not ended, with one replica and with three. */
@Tag("slow")
class MirrorReadTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final List<String> answers = new ArrayList<>();
  private SimulatedCluster cluster;
  private SimulatedServer server;

  /** The keys "a" and "b" are "old", and "new" is in flight for "a". */
  private void beginCopy(int replicas) {
    StreamSource origin =
        new StreamSource("O", 0, Optional.empty(), "", List.of(), Optional.empty(), "", "");
    StreamConfig config =
        StreamConfig.builder().name("S").mirror(Optional.of(origin)).allowDirect(true).build();
    cluster = new SimulatedCluster(world, config, new GroupHost.Limits(0, 500));
    if (replicas == 1) {
      server = cluster.server("a");
      world.await(server.ask(server.streams.create(config)));
    } else {
      cluster.found(replicas);
      server = cluster.leader().orElseThrow();
    }
    world.subscribe(clients, "answer", answer -> answers.add(valueOrStatus(answer)));
    copy("a", "old");
    copy("b", "old");
    world.pass(SECOND);
    hang(true);
    copy("a", "new");
  }

  private static String valueOrStatus(Message answer) {
    return answer.payloadLength() > 0
        ? new String(answer.payload(), UTF_8)
        : HeaderBlock.of(answer).substring(9, 12);
  }

  private void copy(String key, String value) {
    Message message = Message.of(key, null, null, value.getBytes(UTF_8));
    long now = SimulatedServer.EPOCH + world.now();
    server.ask(server.streams.copy("S", into -> into.mirror(message, into.next(), now, now)));
    world.pass(20 * MILLISECOND);
  }

  private void hang(boolean isHanging) {
    SimulatedCluster.NAMES.forEach(name -> cluster.server(name).store.isHanging = isHanging);
  }

  private void get(String key) {
    String subject = "$JS.API.DIRECT.GET.S." + key;
    world.publish(clients, subject, Message.of(subject, "answer", null, new byte[0]));
  }

  private List<String> answersAfter(long milliseconds) {
    world.pass(milliseconds * MILLISECOND);
    return answers;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldWaitOnlyForACopyOfTheSameKey(int replicas) {
    beginCopy(replicas);
    get("b");
    assertEquals(List.of("old"), answersAfter(20));
    get("a");
    assertEquals(List.of("old"), answersAfter(10));
    hang(false);
    assertEquals(List.of("old", "new"), answersAfter(35));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldWaitOnlyOnceAndBrieflyForAHangingDisk(int replicas) {
    beginCopy(replicas);
    get("a");
    get("a");
    assertEquals(List.of("old", "old"), answersAfter(70));
    hang(false);
    assertEquals(List.of("old", "old"), answersAfter(1000));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldAnswerOnceWhenTheMirrorIsDeleted(int replicas) {
    beginCopy(replicas);
    get("a");
    assertEquals(List.of(), answersAfter(10));
    server.ask(server.streams.delete("S"));
    hang(false);
    assertEquals(1, answersAfter(1000).size());
  }

  @Test
  void shouldAnswerWhenTheShardEnds() {
    beginCopy(3);
    server.store.isHanging = false; // closing its journal would block the only thread
    world.pass(20 * MILLISECOND);
    get("a");
    get("b");
    assertEquals(List.of(), answersAfter(10));
    server.ask(server.shard().close());
    assertEquals(List.of("503", "503"), answersAfter(1000));
  }
}
