package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.StreamCopy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Tells the target where mirrors and sources go on, so that they neither skip nor repeat a message.
 * Owner: the main thread.
 *
 * @param streams those of the switch, by name
 */
record SourcePositions(Migration migration, Map<String, FencedStream> streams) {
  /** A source whose position is not known yet. */
  Optional<String> unknown() {
    for (FencedStream stream : streams.values()) {
      StreamInfo origin = stream.copy().origin();
      for (JsonObject source : origin.config().objects("sources")) {
        FencedStream upstream = streams.get(StreamInfo.localName(source));
        if (upstream != null
            && needsDraining(origin, source, upstream)
            && !isDrained(origin, source, upstream)) {
          return Optional.of(
              origin.name() + " has not caught up with its source " + source.text("name"));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Before 2.15, only the header of the last sourced message has the position, and that message may
   * be gone. The source is then known to be at the end once it has run dry.
   */
  private static boolean needsDraining(
      StreamInfo origin, JsonObject source, FencedStream upstream) {
    return !origin.stateOf(source).has("seq")
        && origin.messages() < origin.last()
        && !origin.config().flag("sealed")
        && upstream.copy().origin().messages() > 0
        && !upstream.copy().origin().hasRetention("workqueue");
  }

  /** A lag of 0 counts only if the upstream has been heard since its last message. */
  private static boolean isDrained(StreamInfo origin, JsonObject source, FencedStream upstream) {
    JsonObject state = origin.stateOf(source);
    long active = state.number("active", -1);
    return state.number("lag") == 0
        && !state.has("error")
        && active >= 0
        && origin.askedAt() - active - upstream.stillSince() > 0;
  }

  /** Stores the positions, which must be known. */
  void store() {
    // Markers still flow, so a stream may have been copied later than its upstream.
    for (int depth = 0; depth < streams.size() && !behind().isEmpty(); depth++) {
      Workers.each(behind(), StreamCopy::append);
    }
    Workers.each(streams.values(), stream -> store(stream.copy()));
  }

  private Set<StreamCopy> behind() {
    Set<StreamCopy> behind = new HashSet<>();
    for (FencedStream stream : streams.values()) {
      StreamInfo origin = stream.copy().origin();
      for (JsonObject source : StreamInfo.upstreams(origin.config())) {
        FencedStream upstream = streams.get(StreamInfo.localName(source));
        long reached =
            origin.config().has("mirror") ? origin.last() : origin.stateOf(source).number("seq");
        if (upstream != null && upstream.copy().last() < reached) {
          behind.add(upstream.copy());
        }
      }
    }
    return behind;
  }

  private void store(StreamCopy copy) {
    List<JsonObject> sources = copy.config().objects("sources");
    if (!sources.isEmpty()) {
      List<Map<String, Object>> positions =
          IntStream.range(0, sources.size())
              .mapToObj(i -> position(copy, sources.get(i), i))
              .toList();
      migration
          .target()
          .request(
              "STANDBY.SOURCES." + copy.name(),
              Map.of("origin", copy.record().created(), "sources", positions));
    }
  }

  private Map<String, Object> position(StreamCopy copy, JsonObject source, int index) {
    FencedStream upstream = streams.get(StreamInfo.localName(source));
    if (upstream == null) {
      List<JsonObject> recorded = copy.record().sources();
      return Map.of("seq", index < recorded.size() ? recorded.get(index).number("seq") : 0);
    }
    if (needsDraining(copy.origin(), source, upstream)
        && isDrained(copy.origin(), source, upstream)) {
      return Map.of(
          "seq",
          Math.max(upstream.copy().last(), source.number("opt_start_seq") - 1),
          "exact",
          true);
    }
    // The headers may be from a former stream with the name of the upstream.
    JsonObject state = copy.origin().stateOf(source);
    return Map.of(
        "seq", state.number("seq"), "exact", state.has("seq") || upstream.copy().last() == 0);
  }
}
