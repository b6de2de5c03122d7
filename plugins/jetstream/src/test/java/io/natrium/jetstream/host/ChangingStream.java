package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static io.natrium.jetstream.host.StreamModel.ANY_KEY;
import static io.natrium.jetstream.host.StreamModel.END;
import static io.natrium.jetstream.host.StreamModel.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.host.StreamModel.Range;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is created or restored, changed under load, and at last deleted or checked. Owner:
 * the thread of the test.
 */
@NullMarked
final class ChangingStream {

  /** Only the index of a chunk with 512 messages is paged. */
  private static final int BURST = 600;

  /** With interest retention, a consumer that never pulls keeps the messages of this key. */
  private static final int KEPT_KEY = 0;

  /**
   * What all streams of a name have in common.
   *
   * @param home the server that has the only copy; empty for three replicas
   * @param isLarge whether it gets enough messages for its index to be paged
   */
  record Spec(String name, String home, boolean isLarge) {}

  enum State {
    CREATING,
    OPEN,
    DELETING,
    DELETED
  }

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final Spec spec;
  private final StreamConfig config;
  private final CheckedStream stream;
  private final Publisher publisher;
  private final Gets gets;
  private final ContentChanges changes;
  private final ConsumerChanges consumer;
  private final @Nullable SimulatedGroup group;
  private State state = State.CREATING;

  /** Begins to create a stream, whose label no other has had. */
  ChangingStream(SimulatedWorld world, SimulatedCluster cluster, Spec spec, String label) {
    this.world = world;
    this.cluster = cluster;
    this.spec = spec;
    stream =
        new CheckedStream(
            world,
            spec.name(),
            label,
            new StreamModel(),
            new Requests(world, spec.name(), label, this::isEnding));
    config = anyConfig();
    world.note(
        label + " begins with " + config.retention() + " " + new TreeMap<>(config.metadata()));
    publisher = new Publisher(stream);
    gets = new Gets(stream);
    changes = new ContentChanges(stream, config);
    consumer = new ConsumerChanges(stream);
    boolean restores = config.retention() == Retention.LIMITS && world.random.nextInt(3) == 0;
    StreamConfig first = restores ? config.closed() : config;
    Runnable next = restores ? this::restore : this::open;
    if (spec.home().isEmpty()) {
      group = cluster.found(first, label);
      next.run();
    } else {
      group = null;
      prepare("create", server -> server.streams.create(first), next);
    }
  }

  private StreamConfig anyConfig() {
    Map<String, String> archived =
        Map.of(
            "natrium.archive",
            SimulatedBucket.ARCHIVE,
            "natrium.local_bytes",
            world.any(List.of("0", "300", spec.isLarge() ? "40000" : "100")));
    return StreamConfig.builder()
        .name(spec.name())
        .subjects(List.of(stream.subject(ANY_KEY)))
        .numReplicas(spec.home().isEmpty() ? 3 : 1)
        .allowDirect(true)
        .retention(world.random.nextInt(4) == 0 ? Retention.INTEREST : Retention.LIMITS)
        .metadata(world.random.nextBoolean() ? archived : Map.of())
        .build();
  }

  State state() {
    return state;
  }

  Spec spec() {
    return spec;
  }

  Requests requests() {
    return stream.requests();
  }

  private boolean isEnding() {
    return state == State.DELETING || state == State.DELETED;
  }

  private Optional<SimulatedServer> leader() {
    return group == null
        ? Optional.of(cluster.server(spec.home())).filter(SimulatedServer::isUp)
        : group.leader();
  }

  private void withLeader(Consumer<SimulatedServer> request) {
    leader().ifPresentOrElse(request, () -> world.after(SECOND / 10, () -> withLeader(request)));
  }

  /** Takes a step of the creation, or deletes the stream if that fails. */
  private void prepare(
      String what, Function<SimulatedServer, CompletionStage<?>> step, Runnable next) {
    withLeader(
        server ->
            requests()
                .call(server, what, step.apply(server), done -> next.run(), error -> delete()));
  }

  /** Makes the calls of {@code StreamRestore}, which itself would block the only thread. */
  private void restore() {
    List<Message> backup = publisher.backup(spec.isLarge() ? BURST : 20);
    long time = SimulatedServer.EPOCH + world.now();
    Consumer<CopyingStream> copy =
        into -> {
          for (int at = 0; at < backup.size(); at++) {
            ErrorCode.STREAM_RESTORE_FAILED.when(
                into.mirror(backup.get(at), at + 1L, time, time) != CopyingStream.Copied.STORED,
                "refused");
          }
        };
    prepare(
        "restore",
        server ->
            server
                .streams
                .copy(spec.name(), copy)
                .thenCompose(copied -> server.streams.update(config)),
        () -> {
          world.coverage.add(Event.STREAM_RESTORED);
          open();
        });
  }

  private void open() {
    if (config.retention() == Retention.LIMITS) {
      state = State.OPEN;
      return;
    }
    IntStream.range(0, KEYS)
        .filter(key -> key != KEPT_KEY)
        .forEach(key -> stream.model().removing(new Range(key, 1, END), 0));
    prepare(
        "create keeper",
        server -> consumer.create(server, "keeper", KEPT_KEY),
        () -> state = State.OPEN);
  }

  /** Makes one request at random. */
  void step() {
    if (state != State.OPEN) {
      return;
    }
    switch (world.random.nextInt(16)) {
      case 0, 1, 2, 3 -> leader().ifPresent(gets::get);
      case 4 -> publisher.publishGuarded();
      case 5 -> consumer.pull();
      case 9 -> publisher.upload();
      case 6, 7, 8 -> leader().ifPresent(this::changeUnderLoad);
      default ->
          publisher.publish(
              spec.isLarge() && stream.model().last() < 3 * BURST && world.random.nextInt(4) == 0
                  ? BURST
                  : 2);
    }
  }

  private void changeUnderLoad(SimulatedServer server) {
    switch (world.random.nextInt(spec.isLarge() && world.random.nextBoolean() ? 7 : 10)) {
      case 0, 1, 2 -> changes.deleteMessage(server);
      case 3, 4, 5 -> consumer.change(server);
      case 6 -> changes.update(server);
      case 7, 8 -> changes.purge(server);
      default -> {
        consumer.pull();
        delete();
      }
    }
    publisher.publish(1);
    publisher.publishGuarded();
    gets.get(server);
  }

  private void delete() {
    state = State.DELETING;
    world.note(stream.label() + " is deleted");
    if (group != null) {
      group.delete();
    }
    continueDeletion();
  }

  private void continueDeletion() {
    Runnable again = () -> world.after(SECOND / 4, this::continueDeletion);
    if (group == null) {
      withLeader(
          server ->
              requests()
                  .call(
                      server,
                      "delete",
                      server.streams.delete(spec.name()),
                      done -> deleted(),
                      error -> {
                        if (server.isUp() && server.stream(spec.name()).isEmpty()) {
                          deleted();
                        } else {
                          again.run();
                        }
                      }));
    } else if (group.isGone()) {
      deleted();
    } else {
      again.run();
    }
  }

  private void deleted() {
    state = State.DELETED;
    world.coverage.add(Event.STREAM_DELETED);
  }

  /** Shows that the stream still serves, once the faults have ended. */
  void finish() {
    long last = stream.model().last();
    world.await(
        "a publish to " + stream.label(),
        () -> {
          publisher.publish(1);
          return stream.model().last() > last;
        });
    world.await(
        "the deletion of the consumer",
        () -> {
          if (!consumer.isAbsent()) {
            leader().ifPresent(consumer::delete);
          }
          return consumer.isAbsent();
        });
  }

  /** Checks every copy, once all requests are answered. */
  void check() {
    List<SimulatedServer> holders =
        group == null ? List.of(cluster.server(spec.home())) : group.members();
    StreamCopies copies = new StreamCopies(world, spec.name(), holders);
    Map<Long, String> messages = copies.assertEqual();
    stream.model().check(messages);
    copies.streams().forEach(changes::check);
    if (config.retention() == Retention.INTEREST) {
      messages.forEach(
          (sequence, payload) ->
              assertEquals(KEPT_KEY, stream.model().key(sequence), "nobody wants " + payload));
    }
    world.eventually(copies::assertNothingLeaks);
    // A snapshot drops unapplied entries, whose copies of a message no erasure reaches.
    StreamCopies erasing =
        new StreamCopies(
            world,
            spec.name(),
            holders.stream()
                .filter(each -> group == null || !group.hasFetchedSnapshot(each))
                .toList());
    for (String payload : changes.erased()) {
      world.eventually(() -> erasing.assertErased(payload));
      world.coverage.add(Event.ERASURE_CHECKED);
    }
  }
}
