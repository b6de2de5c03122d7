package io.natrium.shared.raft;

import static io.natrium.shared.raft.Simulator.MILLISECOND;
import static io.natrium.shared.raft.Simulator.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SimulatedDisk;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.spi.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One process with a member of the meta group, whose state is a text, on a real journal. Owner: the
 * thread of the test.
 */
final class SimulatedMember implements Simulator.Node {

  /** What outlives the process. */
  record Store(SimulatedDisk disk, Path directory) {
    static Store empty(Simulator world) {
      return new Store(new SimulatedDisk(), world.newDirectory());
    }

    Store copy(Simulator world) {
      Store copy = empty(world);
      disk.copyTo(copy.disk, directory, copy.directory);
      return copy;
    }
  }

  final Store store;
  final ReplicatedLog log;

  /** All commands that were applied, also in earlier processes. */
  String text = "";

  int commands;
  int checkpoints;

  /** The max ns of an fsync. */
  long slowness = 4 * MILLISECOND;

  ConsensusGroup group;

  private final Simulator world;
  private final String name;
  private final JournalLog journal;
  private long alarm = Long.MAX_VALUE;
  private boolean isUp = true;

  SimulatedMember(Simulator world, String name, Store store, Consumer<GroupHost> setUp)
      throws IOException {
    this.world = world;
    this.name = name;
    this.store = store;
    Executor owner = task -> later(0, task);
    journal =
        new JournalLog(
            store.directory(),
            store.disk(),
            new JournalLog.Settings(48 << 10, 0, 0, Encryption.NONE),
            new JournalLog.Resources(
                store.disk(),
                new DiskBudget(() -> -1),
                owner,
                160 << 10,
                MemoryBudget.of(1L << 40),
                16 << 20,
                world::now,
                0),
            owner,
            new SimulatedWorkers(
                task -> later(world.random.nextLong(slowness), task), this::later));
    world.onClose(this::crash);
    long started = world.now();
    PeerExchange exchange =
        new PeerExchange(
            new LocalPeer(name, world.client(this), Simulator.FRAMES),
            () -> world.now() - started,
            world.random);
    GroupHost host =
        new GroupHost(
            exchange, owner, world.random, new GroupHost.Limits(0, 500), MemoryBudget.of(1L << 40));
    setUp.accept(host);
    log = new ReplicatedLog(journal, host, any -> new EmptyMemoryState());
    log.recover(new NoStreams());
  }

  /** Starts the member of the meta group. */
  void open(List<String> peers, boolean isFounder) {
    text = "";
    group = await(log.openMeta(new GroupSpec("meta", peers, isFounder, ""), new Text()));
  }

  /** Starts a member of a second group, which says that it is in memory. */
  Group openInMemory(List<String> peers, boolean isFounder) {
    wakeIn(0);
    return log.open(1, new GroupSpec("memory", peers, isFounder, ""), false);
  }

  MemberState state() {
    return group.status().state();
  }

  <T> T await(CompletionStage<T> request) {
    wakeIn(0);
    return world.await(request);
  }

  void checkpoint() {
    CompletableFuture<Void> written = new CompletableFuture<>();
    log.whenCheckpointed(() -> written.complete(null));
    await(written);
  }

  /** Cuts the power, unless the process has ended. */
  void crash() {
    if (isUp) {
      isUp = false;
      world.disconnect(this);
      store.disk().cutPower(world.random);
      try {
        journal.abort();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isUp() {
    return isUp;
  }

  @Override
  public void run(Runnable task) {
    if (isUp) {
      task.run();
      wakeIn(0);
    }
  }

  private void later(long delay, Runnable task) {
    world.after(delay, () -> run(task));
  }

  private void wakeIn(long delay) {
    long time = world.now() + Math.min(delay, SECOND) + 1000;
    if (time < alarm) {
      alarm = time;
      world.after(
          time - world.now(),
          () -> {
            if (alarm == time && isUp) {
              alarm = Long.MAX_VALUE;
              log.run();
              log.commit();
              wakeIn(log.delay());
            }
          });
    }
  }

  private final class Text implements StateMachine {
    @Override
    public Object apply(long index, byte[] command) {
      commands++;
      text += new String(command, UTF_8);
      return text;
    }

    @Override
    public byte[] snapshot() {
      return text.getBytes(UTF_8);
    }

    @Override
    public void restore(byte[] snapshot) {
      text = new String(snapshot, UTF_8);
    }
  }

  private static final class EmptyMemoryState implements ReplicatedState {
    @Override
    public boolean isInMemory() {
      return true;
    }

    @Override
    public Object apply(long index, Record record, long position) {
      return null;
    }

    @Override
    public byte[] wish() {
      return new byte[0];
    }

    @Override
    public PieceSource serve(byte[] wish, int full) {
      return (piece, whenLoaded) -> PieceSource.Outcome.FILLED;
    }

    @Override
    public void install(Record record, long position) {}

    @Override
    public boolean installed() {
      return true;
    }
  }

  private final class NoStreams implements RecordLog.Applier {
    @Override
    public void checkpoint() {
      checkpoints++;
    }

    @Override
    public void restore(Record record, long position) {}

    @Override
    public void apply(Record record, long position) {}

    @Override
    public void applied() {}

    @Override
    public void rejected(IOException cause, boolean lost) {
      throw new AssertionError(cause);
    }

    @Override
    public void moved(long stream, long sequence, long from, long to) {}

    @Override
    public void lost() {}
  }
}
