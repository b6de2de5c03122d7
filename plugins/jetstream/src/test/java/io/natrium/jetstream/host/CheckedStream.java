package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.StreamModel.ANY_KEY;
import static io.natrium.jetstream.host.StreamModel.KEYS;

import org.jspecify.annotations.NullMarked;

/**
 * One stream from its creation to its deletion, as its simulated clients share it.
 *
 * @param label the first token of its subjects, which no other stream of its name has had
 */
@NullMarked
record CheckedStream(
    SimulatedWorld world, String name, String label, StreamModel model, Requests requests) {

  String subject(int key) {
    return label + "." + (key == ANY_KEY ? "*" : key);
  }

  int anyKey() {
    return world.random.nextInt(KEYS);
  }

  /** A sequence up to the next one. */
  long anySequence() {
    return 1 + world.random.nextLong(model.last() + 1);
  }
}
