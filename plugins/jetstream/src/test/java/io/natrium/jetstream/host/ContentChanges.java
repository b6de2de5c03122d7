package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.StreamModel.ANY_KEY;
import static io.natrium.jetstream.host.StreamModel.END;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.host.StreamModel.Range;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import io.natrium.jetstream.stream.Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Purges and updates a stream, and deletes its messages. Owner: the thread of the test. */
@NullMarked
final class ContentChanges {

  private static final int SEQUENCE_NOT_FOUND = 10043;
  private static final int DELETE_FAILED = 10057;

  private final CheckedStream stream;
  private final SimulatedWorld world;
  private final StreamModel model;

  /** The last configuration that was confirmed, and those that were requested since. */
  private final List<StreamConfig> configs = new ArrayList<>();

  /** What the limits of those may remove. */
  private final List<StreamModel.Removal> limits = new ArrayList<>();

  private final List<String> erased = new ArrayList<>();
  private boolean isUpdating;

  ContentChanges(CheckedStream stream, StreamConfig config) {
    this.stream = stream;
    world = stream.world();
    model = stream.model();
    configs.add(config);
  }

  /** The payloads whose erasure was confirmed. */
  List<String> erased() {
    return erased;
  }

  void purge(SimulatedServer server) {
    int key = world.random.nextInt(3) == 0 ? ANY_KEY : stream.anyKey();
    String subject = key == ANY_KEY ? "" : stream.subject(key);
    Purge purge =
        switch (world.random.nextInt(4)) {
          case 0 -> new Purge(subject, 0, 0);
          case 1 -> new Purge(subject, 0, stream.anySequence());
          default -> new Purge(subject, 1 + stream.anySequence() / 2, 0);
        };
    StreamModel.Removal removal =
        model.removing(
            new Range(key, 1, purge.before() == 0 ? END : purge.before() - 1), purge.keep());
    stream
        .requests()
        .call(
            server,
            purge.toString(),
            server.streams.purge(stream.name(), purge),
            count -> {
              removal.confirmed();
              world.coverage.add(Event.STREAM_PURGED);
            },
            error -> removal.ended());
  }

  void deleteMessage(SimulatedServer server) {
    long sequence = stream.anySequence();
    Optional<String> payload = model.payload(sequence);
    if (payload.isEmpty()) {
      return;
    }
    boolean erases = world.random.nextBoolean();
    long askedAt = model.tick();
    Range range = Range.of(sequence);
    StreamModel.Removal removal = model.removing(range, 0);
    stream
        .requests()
        .call(
            server,
            (erases ? "erase " : "delete ") + sequence + " " + payload.get(),
            server.streams.deleteMessage(stream.name(), sequence, erases),
            done -> {
              model.found(sequence, range, askedAt);
              removal.confirmed();
              world.coverage.add(Event.MESSAGE_DELETED);
              if (erases) {
                erased.add(payload.get());
              }
            },
            error -> {
              if (error == SEQUENCE_NOT_FOUND || error == DELETE_FAILED) {
                removal.refused();
                model.foundNone(range, askedAt);
              }
            });
  }

  /** Changes the subjects and the limit; one update at a time, as the API has it. */
  void update(SimulatedServer server) {
    if (isUpdating) {
      return;
    }
    isUpdating = true;
    long maxMsgs = world.random.nextInt(3) == 0 ? 1 + model.last() * 3 / 4 : -1;
    StreamConfig config =
        configs.get(0).toBuilder()
            .subjects(List.of(stream.label() + world.any(List.of(".*", ".>"))))
            .maxMsgs(maxMsgs)
            .build();
    List<StreamModel.Removal> former = List.copyOf(limits);
    configs.add(config);
    if (maxMsgs > 0) {
      limits.add(model.removing(new Range(ANY_KEY, 1, END), maxMsgs));
    }
    stream
        .requests()
        .call(
            server,
            "update to max_msgs " + maxMsgs,
            server.streams.update(config),
            info -> {
              isUpdating = false;
              configs.clear();
              configs.add(config);
              former.forEach(StreamModel.Removal::ended);
              limits.removeAll(former);
              world.coverage.add(Event.STREAM_UPDATED);
            },
            error -> isUpdating = false);
  }

  void check(Stream replica) {
    StreamConfig config = replica.config();
    assertTrue(
        configs.stream()
            .anyMatch(
                each ->
                    each.maxMsgs() == config.maxMsgs()
                        && each.subjects().equals(config.subjects())),
        "a confirmed update is lost");
    assertTrue(
        config.maxMsgs() <= 0 || replica.messages().count() <= config.maxMsgs(),
        "the stream is over its limit");
  }
}
