package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.StreamModel.ANY_KEY;
import static io.natrium.jetstream.host.StreamModel.END;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.host.StreamModel.Range;
import io.natrium.jetstream.stream.AccountStreams.Get;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.HeaderBlock;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Gets messages in every way, and checks each answer by the model. Owner: the thread of the test.
 */
@NullMarked
final class Gets {

  private static final int NO_MESSAGE_FOUND = 10037;

  private record Found(long sequence, long time, String payload) {
    static Found of(Record record) {
      return new Found(
          record.sequence(), record.time(), new String(record.message().payload(), UTF_8));
    }
  }

  private enum Direction {
    FORWARD,
    BACKWARD
  }

  /** A search for the first or the last message of a range. */
  private final class Search {
    private final long askedAt = model.tick();
    private final Direction direction;
    private Range left;

    Search(Direction direction, Range range) {
      this.direction = direction;
      left = range;
    }

    void found(long sequence, String payload) {
      stream.world().coverage.add(Event.MESSAGE_READ);
      model.stored(sequence, payload);
      model.found(sequence, left, askedAt);
      Range before = new Range(left.key(), left.first(), sequence - 1);
      left = new Range(left.key(), sequence + 1, left.last());
      model.foundNone(direction == Direction.FORWARD ? before : left, askedAt);
    }

    void foundNone() {
      model.foundNone(left, askedAt);
    }
  }

  private final CheckedStream stream;
  private final StreamModel model;
  private final int clockStepsAtStart;

  /** The last answer of the API, whose time is searched for next. */
  private Found timed = new Found(1, 1, "");

  Gets(CheckedStream stream) {
    this.stream = stream;
    model = stream.model();
    clockStepsAtStart = stream.world().clockSteps;
  }

  void get(SimulatedServer server) {
    int key = stream.anyKey();
    String subject = stream.subject(key);
    long sequence = stream.anySequence();
    Search exact = new Search(Direction.FORWARD, Range.of(sequence));
    Search next = new Search(Direction.FORWARD, new Range(key, sequence, END));
    Search last = new Search(Direction.BACKWARD, new Range(key, 1, END));
    switch (stream.world().random.nextInt(8)) {
      case 0 -> call(server, new Get(sequence, "", "", 0), exact);
      case 1 -> call(server, new Get(sequence, "", subject, 0), next);
      case 2 -> call(server, new Get(0, subject, "", 0), last);
      case 3 -> getByTime(server);
      case 4 -> direct("{'seq':" + sequence + "}", exact);
      case 5 -> direct("{'last_by_subj':'" + subject + "'}", last);
      case 6 -> direct("{'batch':3,'seq':" + sequence + ",'next_by_subj':'" + subject + "'}", next);
      default ->
          direct(
              "{'batch':3,'multi_last':['" + subject + "'],'up_to_seq':" + sequence + "}",
              new Search(Direction.BACKWARD, new Range(key, 1, sequence)));
    }
  }

  private void call(SimulatedServer server, Get get, Search search) {
    call(
        server,
        get,
        search,
        found -> {
          search.found(found.sequence(), found.payload());
          timed = found;
        });
  }

  private void getByTime(SimulatedServer server) {
    Found known = timed;
    // Behind a step of the clock, later messages may be older, and are rightly skipped.
    long last = stream.world().clockSteps == clockStepsAtStart ? END : known.sequence();
    Search search = new Search(Direction.FORWARD, new Range(ANY_KEY, known.sequence(), last));
    call(
        server,
        new Get(0, "", "", known.time()),
        search,
        found -> {
          assertTrue(found.time() >= known.time(), "a get by time finds an older message");
          if (found.sequence() > last) {
            search.foundNone();
          } else if (found.sequence() >= known.sequence()) { // else both have the same time
            search.found(found.sequence(), found.payload());
          }
        });
  }

  private void call(SimulatedServer server, Get get, Search search, Consumer<Found> onFound) {
    stream
        .requests()
        .call(
            server,
            get.toString(),
            server.streams.get(stream.name(), get, Found::of),
            onFound,
            error -> {
              if (error == NO_MESSAGE_FOUND) {
                search.foundNone();
              }
            });
  }

  private void direct(String json, Search search) {
    stream.world().note(stream.name() + " direct get " + json);
    stream
        .requests()
        .send(
            "$JS.API.DIRECT.GET." + stream.name(),
            "",
            json.replace('\'', '"'),
            reply -> {
              String headers = HeaderBlock.of(reply);
              if (reply.payloadLength() > 0) {
                search.found(
                    Long.parseLong(HeaderBlock.value(headers, "Nats-Sequence")),
                    new String(reply.payload(), UTF_8));
                return !json.contains("batch"); // a batch ends with a status
              }
              if (headers.startsWith("NATS/1.0 404")) {
                search.foundNone();
              }
              return true;
            });
  }
}
