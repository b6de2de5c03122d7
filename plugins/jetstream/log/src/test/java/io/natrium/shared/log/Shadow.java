package io.natrium.shared.log;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/** What streams hold once everything under way is applied. */
final class Shadow {

  private static final class Stream {
    final TreeSet<Long> sequences = new TreeSet<>();
    long limit;
    long last;
  }

  private final Map<Long, Stream> streams = new TreeMap<>();

  Shadow(ModelStreams from) {
    from.streams.forEach(
        (number, stream) -> {
          Stream copy = new Stream();
          copy.sequences.addAll(stream.positions.keySet());
          copy.limit = stream.limit;
          copy.last = stream.last;
          streams.put(number, copy);
        });
  }

  void publish(long stream) {
    Stream to = streams.get(stream);
    to.sequences.add(++to.last);
    if (to.sequences.size() > to.limit) {
      to.sequences.pollFirst();
    }
  }

  void remove(long stream, long sequence) {
    streams.get(stream).sequences.remove(sequence);
  }

  void purge(long stream, long upTo) {
    streams.get(stream).sequences.headSet(upTo, true).clear();
  }

  /** A sequence that is there, 0 if there is none. */
  long anySequence(long stream, Random random) {
    TreeSet<Long> sequences = streams.get(stream).sequences;
    if (sequences.isEmpty()) {
      return 0;
    }
    long first = sequences.first();
    return sequences.ceiling(first + random.nextInt((int) (sequences.last() - first) + 1));
  }

  String state() {
    StringBuilder state = new StringBuilder();
    streams.forEach(
        (number, stream) ->
            ModelStreams.state(state, number, stream.limit, stream.last, stream.sequences));
    return state.toString();
  }
}
