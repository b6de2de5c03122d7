package io.natrium.jetstream.host;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.shared.log.tool.StoreBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The stores that a server can start on in place of its own. Owner: the thread of the test. */
@NullMarked
final class Volumes {

  enum Kind {
    EMPTY,
    /** A snapshot of the volume, or one that was left unmounted. Nothing marks it. */
    OLD,
    /** As {@link #OLD}, with the marker of a backup. */
    RESTORED
  }

  private final SimulatedWorld world;
  private final Map<String, List<SimulatedStore>> unmounted = new HashMap<>();

  Volumes(SimulatedWorld world) {
    this.world = world;
  }

  private List<SimulatedStore> of(SimulatedServer server) {
    return unmounted.computeIfAbsent(server.name(), any -> new ArrayList<>());
  }

  void snapshot(SimulatedServer server) throws IOException {
    of(server).add(server.store.copy());
  }

  /** The store that a server had before the last exchange. */
  SimulatedStore remount(SimulatedServer server) {
    return of(server).remove(of(server).size() - 1);
  }

  /** Exchanges the store of a server that is down and has a snapshot; most often for the latest. */
  SimulatedStore replace(SimulatedServer server, Kind kind) throws IOException {
    List<SimulatedStore> stores = of(server);
    SimulatedStore next =
        kind == Kind.EMPTY
            ? new SimulatedStore(world)
            : stores.remove(
                world.random.nextInt(3) > 0
                    ? stores.size() - 1
                    : world.random.nextInt(stores.size()));
    if (kind == Kind.RESTORED) {
      Files.write(next.directory.resolve(StoreBackup.MARKER), new byte[0]);
    }
    next.full(false);
    stores.add(server.store);
    world.note(kind + " store at " + server.name());
    world.coverage.add(Event.DISK_REPLACED);
    return next;
  }
}
