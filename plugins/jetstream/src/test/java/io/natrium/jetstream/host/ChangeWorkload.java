package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;

import io.natrium.jetstream.host.ChangingStream.Spec;
import io.natrium.jetstream.host.ChangingStream.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A replicated stream and two unreplicated ones on one shard, which are changed, deleted and
 * created again under load. Owner: the thread of the test.
 */
@NullMarked
final class ChangeWorkload implements Workload {

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final List<ChangingStream> streams = new ArrayList<>();

  /** Also those of deleted streams. */
  private final List<Requests> requests = new ArrayList<>();

  /** Begins to create the streams, the unreplicated ones on the server {@code home}. */
  ChangeWorkload(SimulatedWorld world, SimulatedCluster cluster, String home) {
    this.world = world;
    this.cluster = cluster;
    boolean isReplicatedLarge = world.random.nextBoolean();
    streams.add(create(new Spec("R", "", isReplicatedLarge)));
    streams.add(create(new Spec("U", home, !isReplicatedLarge)));
    streams.add(create(new Spec("V", home, false)));
    recreateDeleted();
  }

  private ChangingStream create(Spec spec) {
    ChangingStream stream = new ChangingStream(world, cluster, spec, spec.name() + requests.size());
    requests.add(stream.requests());
    return stream;
  }

  private void recreateDeleted() {
    world.after(SECOND / 10, this::recreateDeleted);
    streams.replaceAll(stream -> stream.state() == State.DELETED ? create(stream.spec()) : stream);
  }

  @Override
  public void step() {
    world.any(streams).step();
  }

  @Override
  public void checkWhenCalm() {
    world.eventually(() -> requests.forEach(Requests::assertAllAnswered));
  }

  @Override
  public void checkAtEnd() {
    world.await(
        "all streams to open",
        () -> streams.stream().allMatch(stream -> stream.state() == State.OPEN));
    List.copyOf(streams).forEach(ChangingStream::finish);
    checkWhenCalm();
    world.pass(SECOND); // retention follows the deletion of a consumer
    cluster.awaitHealth();
    List.copyOf(streams).forEach(ChangingStream::check);
  }
}
