package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.host.StreamModel.Range;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Publishes unique messages, and tells the model of each answer. Owner: the thread of the test. */
@NullMarked
final class Publisher {

  private final CheckedStream stream;
  private final StreamModel model;

  private int count;

  Publisher(CheckedStream stream) {
    this.stream = stream;

    model = stream.model();
  }

  private String nextPayload() {
    return "<" + stream.label() + "-" + count++ + ">";
  }

  void publish(int messages) {
    for (int i = 0; i < messages; i++) {
      send(stream.anyKey(), "", sequence -> {});
    }
  }

  /** Publishes enough large messages for a segment to be adopted. */
  void upload() {
    for (int i = 0; i < 40; i++) {
      send(stream.anyKey(), "Padding: " + ".".repeat(2500), sequence -> {});
    }
  }

  /** Publishes on the condition that a key has its last known message, or none. */
  void publishGuarded() {
    int key = stream.anyKey();
    long expected = stream.world().random.nextInt(4) == 0 ? 0 : model.last(key);
    long askedAt = model.tick();
    send(
        key,
        "Nats-Expected-Last-Subject-Sequence: " + expected,
        sequence -> {
          if (expected > 0) {
            model.found(expected, Range.of(expected), askedAt);
          }
          model.foundNone(new Range(key, expected + 1, sequence - 1), model.tick());
        });
  }

  private void send(int key, String header, LongConsumer onStored) {
    String payload = nextPayload();
    Requests.Replies replies =
        reply -> {
          String text = new String(reply.payload(), UTF_8);
          if (text.isEmpty() || text.contains("error")) {
            model.rejected(payload);
          } else {
            long sequence = Long.parseLong(text, text.lastIndexOf(':') + 1, text.length() - 1, 10);
            model.stored(sequence, payload);
            onStored.accept(sequence);
          }
          return true;
        };
    if (stream.requests().send(stream.subject(key), header, payload, replies)) {
      model.published(key, payload);
    }
  }

  /** Makes the messages of a backup, which the stream has to begin with. */
  List<Message> backup(int messages) {
    List<Message> backup = new ArrayList<>();
    while (backup.size() < messages) {
      int key = stream.anyKey();
      String payload = nextPayload();
      backup.add(Message.of(stream.subject(key), null, null, payload.getBytes(UTF_8)));
      model.published(key, payload);
      model.stored(backup.size(), payload);
    }
    return backup;
  }
}
