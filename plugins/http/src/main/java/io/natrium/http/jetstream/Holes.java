package io.natrium.http.jetstream;

import io.natrium.spi.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The sequences that a stream may lack, by its state at one time. Immutable.
 *
 * @param removed how many sequences have no message
 * @param unknownUpTo up to here, the holes between the messages are not listed
 */
record Holes(long first, long last, long removed, long unknownUpTo, NavigableSet<Long> listed) {
  /** Without a state, any sequence may be missing. */
  static final Holes ANY =
      new Holes(0, StreamReader.UNKNOWN, -1, Long.MAX_VALUE, Collections.emptyNavigableSet());

  /** The holes of a later state. If nothing was removed since, the newer sequences have none. */
  Holes next(JsonObject state) {
    long end = state.number("last_seq");
    long gone = end - state.number("messages");
    long start = state.number("messages") == 0 ? end + 1 : state.number("first_seq");
    NavigableSet<Long> deleted = new TreeSet<>();
    if (state.members().get("deleted") instanceof List<?> all) {
      all.stream().filter(Long.class::isInstance).forEach(each -> deleted.add((Long) each));
    }
    if (deleted.size() == gone - (start - 1)) {
      return new Holes(start, end, gone, 0, deleted);
    }
    return gone == removed
        ? new Holes(start, end, gone, unknownUpTo, listed)
        : new Holes(start, end, gone, end, Collections.emptyNavigableSet());
  }

  /** The holes behind the first message. */
  long inner() {
    return removed - (first - 1);
  }

  /** From the first to the last sequence of a range that may be missing. */
  Optional<StreamFeed.Gap> within(long from, long to) {
    long front = Math.min(to, Math.max(first - 1, unknownUpTo));
    NavigableSet<Long> inside = listed.subSet(from, true, to, true);
    if (inside.isEmpty()) {
      return front < from ? Optional.empty() : Optional.of(new StreamFeed.Gap(from, front, true));
    }
    return Optional.of(
        new StreamFeed.Gap(
            front < from ? inside.first() : from, Math.max(front, inside.last()), true));
  }
}
