package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restart can recover a record whose fsync has failed, so its answer must be no refusal. */
@Tag("slow")
class FailedFsyncTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final StreamConfig config = SimulatedCluster.stream().build();
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, config, new GroupHost.Limits(0, 500));
  private final SimulatedServer server = cluster.server("a");
  private final List<JsonObject> answers = new ArrayList<>();

  @BeforeEach
  void breakTheDiskAfterOneMessage() {
    world.await(server.ask(server.streams.create(config)));
    world.subscribe(
        clients,
        "answer",
        answer -> answers.add(JsonObject.read(new String(answer.payload(), UTF_8))));
    assertEquals(1, publish().number("seq"));
    server.store.disk.isForceFailing = true;
  }

  private JsonObject publish() {
    world.publish(clients, "s.a", Message.of("s.a", "answer", null, new byte[0]));
    world.pass(SECOND / 10);
    assertEquals(1, answers.size());
    return answers.remove(0);
  }

  private Set<Long> sequencesAfterRestart() {
    server.crash(false);
    server.store.disk.isForceFailing = false;
    cluster.start("a", server.store);
    return cluster.server("a").messages().keySet();
  }

  @Test
  void shouldSayThatAPublishMayBeStored() {
    JsonObject error = publish().object("error");

    assertEquals(Set.of(1L, 2L), sequencesAfterRestart());
    assertEquals(10077, error.number("err_code"));
    assertEquals(
        "the store has stopped; the message may have been stored", error.text("description"));
  }

  @Test
  void shouldSayThatAPurgeMayBeStored() {
    CompletableFuture<?> purge =
        server
            .ask(server.streams.purge("S", new AccountStreams.Purge("", 0, 0)))
            .toCompletableFuture();
    world.pass(SECOND / 10);
    ApiError error = ApiError.of(assertThrows(CompletionException.class, () -> purge.getNow(null)));

    assertEquals(Set.of(), sequencesAfterRestart());
    assertEquals(10077, error.errCode());
    assertEquals("the store has stopped; the change may have been stored", error.description());
  }
}
