package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.StreamModel.ANY_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.spi.session.Message;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/** Creates, updates, uses and deletes one consumer of a stream. Owner: the thread of the test. */
@NullMarked
final class ConsumerChanges {

  private static final String NAME = "changing";
  private static final int CONSUMER_NOT_FOUND = 10014;

  private enum State {
    ABSENT,
    PRESENT,
    CHANGING,
    UNKNOWN
  }

  private final CheckedStream stream;
  private final SimulatedWorld world;
  private final String inbox;
  private State state = State.ABSENT;

  ConsumerChanges(CheckedStream stream) {
    this.stream = stream;
    world = stream.world();
    inbox = "worker" + stream.label();
    world.subscribe(stream.requests(), inbox, this::work);
  }

  /** Creates or updates a consumer of a key. */
  CompletionStage<ConsumerInfo> create(SimulatedServer server, String name, int key) {
    ConsumerConfig config =
        SimulatedClients.worker().toBuilder()
            .name(name)
            .durableName(name)
            .filterSubject(stream.subject(key))
            .build();
    return server.consumers.create(stream.name(), config, AccountConsumers.Action.ANY, 0);
  }

  void change(SimulatedServer server) {
    if (world.random.nextInt(3) == 0) {
      delete(server);
    } else if (state != State.CHANGING) {
      state = State.CHANGING;
      int key = world.random.nextBoolean() ? ANY_KEY : stream.anyKey();
      stream
          .requests()
          .call(
              server,
              "create consumer of " + stream.subject(key),
              create(server, NAME, key),
              info -> state = State.PRESENT,
              error -> state = State.UNKNOWN);
    }
  }

  void delete(SimulatedServer server) {
    State before = state;
    if (before == State.CHANGING) {
      return;
    }
    state = State.CHANGING;
    stream
        .requests()
        .call(
            server,
            "delete consumer",
            server.consumers.delete(stream.name(), NAME),
            done -> {
              assertNotEquals(State.ABSENT, before, "a deleted consumer is back");
              state = State.ABSENT;
              world.coverage.add(Event.CONSUMER_DELETED);
            },
            error -> {
              assertFalse(
                  error == CONSUMER_NOT_FOUND && before == State.PRESENT, "a consumer is lost");
              state = error == CONSUMER_NOT_FOUND ? State.ABSENT : State.UNKNOWN;
            });
  }

  boolean isAbsent() {
    return state == State.ABSENT;
  }

  void pull() {
    world.request(
        Message.of(
            "$JS.API.CONSUMER.MSG.NEXT." + stream.name() + "." + NAME,
            inbox,
            null,
            "{\"batch\":10,\"expires\":500000000}".getBytes(UTF_8)));
  }

  private void work(Message delivery) {
    if (delivery.replyLength() > 0) {
      world.coverage.add(Event.MESSAGE_DELIVERED);
      stream
          .model()
          .stored(
              Long.parseLong(delivery.reply().split("\\.", -1)[5]),
              new String(delivery.payload(), UTF_8));
      stream.requests().send(delivery.reply(), "", "+ACK", confirmation -> true);
    }
  }
}
