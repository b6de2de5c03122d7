package io.natrium.tools.migrate.cutover;

import io.natrium.shared.jetstream.Leadership;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the target where mirrors and sources go on, so that they neither skip nor repeat a message.
 * Owner: the main thread.
 *
 * @param streams those of the switch
 */
record SourcePositions(Flow flow, Map<StreamRef, FencedStream> streams) {
  /** Longer than the second between the heartbeats of an idle source. */
  private static final Duration HEARTBEAT = Duration.ofMillis(1_500);

  private @Nullable FencedStream upstream(FencedStream reader, JsonObject source) {
    return flow.upstream(reader.ref(), source).map(streams::get).orElse(null);
  }

  /**
   * Records how far the outside sources are if the origin does not say: one that is drained before
   * and after a heartbeat has all that its stream had.
   */
  void infer(FencedStream stream) {
    StreamCopy copy = stream.copy();
    JetStream origin = stream.ref().migration().origin();
    List<JsonObject> outside = flow.outsideSources(stream.ref());
    // nats-server leaves out what an interest stream has dropped at once.
    if (outside.isEmpty()
        || (origin.reportsPositions() && !copy.origin().hasRetention("interest"))) {
      return;
    }
    StreamInfo before = copy.refresh();
    List<JsonObject> sources = flow.config(stream.ref()).objects("sources");
    List<Long> ends =
        Workers.map(
            sources,
            source ->
                outside.contains(source)
                        && before.isDrained(source, before.askedAt() - HEARTBEAT.toNanos())
                    ? origin
                        .upstream(source)
                        .filter(info -> !Leadership.isLeaderless(info.json()))
                        .map(StreamInfo::last)
                        .orElse(0L)
                    : 0L);
    if (ends.stream().anyMatch(end -> end > 0)) {
      long asked = System.nanoTime();
      Retry.sleep(HEARTBEAT);
      StreamInfo after = copy.refresh();
      stream
          .ref()
          .write(
              copy.record()
                  .positions(
                      IntStream.range(0, sources.size())
                          .mapToObj(
                              i ->
                                  after.isDrained(sources.get(i), asked)
                                          && ends.get(i) >= sources.get(i).number("opt_start_seq")
                                      ? ends.get(i)
                                      : copy.record().position(i))
                          .toList()));
    }
  }

  /** A source whose position is not known yet. */
  Optional<String> unknown(List<FencedStream> among) {
    for (FencedStream stream : among) {
      StreamInfo origin = stream.copy().origin();
      for (JsonObject source : origin.config().objects("sources")) {
        FencedStream upstream = upstream(stream, source);
        if (upstream != null
            && needsDraining(origin, source, upstream)
            && !origin.isDrained(source, upstream.stillSince())) {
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

  /** Stores the positions, which must be known, and with them the creation times. */
  void store(List<FencedStream> among) {
    // These must not end before what was sourced from them.
    Workers.each(
        streams.values().stream().filter(each -> flow.isOutsideMirror(each.ref())).toList(),
        each -> each.copy().append());
    // Markers still flow, so a stream may have been copied later than its upstream.
    for (int depth = 0; depth < streams.size() && !behind().isEmpty(); depth++) {
      Workers.each(behind(), StreamCopy::append);
    }
    Workers.each(among, this::storeOne);
  }

  private Set<StreamCopy> behind() {
    Set<StreamCopy> behind = new HashSet<>();
    for (FencedStream stream : streams.values()) {
      StreamInfo origin = stream.copy().origin();
      for (JsonObject source : StreamInfo.upstreams(origin.config())) {
        FencedStream upstream = upstream(stream, source);
        long reached =
            origin.config().has("mirror") ? origin.last() : origin.stateOf(source).number("seq");
        if (upstream != null && upstream.copy().last() < reached) {
          behind.add(upstream.copy());
        }
      }
    }
    return behind;
  }

  private void storeOne(FencedStream stream) {
    StreamCopy copy = stream.copy();
    List<JsonObject> sources = copy.config().objects("sources");
    List<Map<String, Object>> positions =
        IntStream.range(0, sources.size())
            .mapToObj(i -> position(stream, sources.get(i), i))
            .toList();
    stream
        .ref()
        .migration()
        .target()
        .request(
            "STANDBY.SOURCES." + copy.name(),
            Map.of("origin", copy.record().created(), "sources", positions));
  }

  private Map<String, Object> position(FencedStream stream, JsonObject source, int index) {
    StreamCopy copy = stream.copy();
    FencedStream upstream = upstream(stream, source);
    if (upstream == null || flow.outsideSources(stream.ref()).contains(source)) {
      return Map.of("seq", copy.record().position(index));
    }
    if (needsDraining(copy.origin(), source, upstream)
        && copy.origin().isDrained(source, upstream.stillSince())) {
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
