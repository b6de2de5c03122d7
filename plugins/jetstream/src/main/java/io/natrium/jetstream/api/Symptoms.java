package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.cluster.StreamCatalog;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is wrong with a stream, worst first. {@code STREAMZ} ranks by it, and the dashboard puts it
 * into words. Immutable.
 */
record Symptoms(List<Symptom> all) {

  private static final Duration SILENT_ORIGIN = Duration.ofSeconds(10);
  private static final double NEARLY_FULL = 0.9;

  /** The ranks of consumers lie between this and that of a failing stream, by their severity. */
  static final long CONSUMER_RANK = 2;

  /** The kinds of symptoms, worst first. */
  enum Kind {
    UNAVAILABLE(11),
    OFFLINE(10),
    LEADERLESS(10),
    STANDBY_STALE(9),
    FULL(9),
    LOST(9),
    ARCHIVE(9),
    CUT_OFF(9),
    NEARLY_FULL(9),
    REPLICA_BEHIND(CONSUMER_RANK),
    MISSES_SERVER(1);

    final long rank;

    Kind(long rank) {
      this.rank = rank;
    }
  }

  /**
   * One finding.
   *
   * @param name of the limit or the origin that it concerns, else empty
   * @param reason why an origin is cut off or a replica offline, else empty
   */
  record Symptom(Kind kind, String name, String reason) {

    Symptom(Kind kind) {
      this(kind, "", "");
    }
  }

  /** Judges a stream by what this server knows; {@code groups} is empty without a cluster. */
  static Symptoms of(StreamId id, Optional<StreamInfo> info, Optional<GroupJson> groups) {
    List<Symptom> found = new ArrayList<>();
    groups
        .map(GroupJson::catalog)
        .flatMap(catalog -> replication(catalog, id))
        .ifPresent(kind -> found.add(new Symptom(kind)));
    info.ifPresent(
        stream -> {
          StreamInfo.State state = stream.state();
          fullness(stream.config(), state).ifPresent(found::add);
          if (!state.lost().isEmpty()) {
            found.add(new Symptom(Kind.LOST));
          }
          if (state
              .archive()
              .filter(archive -> !(archive.damage() + archive.progress().problem()).isEmpty())
              .isPresent()) {
            found.add(new Symptom(Kind.ARCHIVE));
          }
          // Only the leader copies.
          if (!stream.config().isStandby() && groups.map(json -> json.leads(id)).orElse(true)) {
            stream
                .copied()
                .forEach(origin -> cutOff(origin, stream.created()).ifPresent(found::add));
          }
        });
    return new Symptoms(found);
  }

  Symptoms {
    all = all.stream().sorted(Comparator.comparing(Symptom::kind)).toList();
  }

  /** These and one more, if a condition holds. */
  Symptoms and(boolean holds, Symptom more) {
    return holds ? new Symptoms(Stream.concat(all.stream(), Stream.of(more)).toList()) : this;
  }

  /** How urgent the worst one is, 0 for none. */
  long rank() {
    return all.isEmpty() ? 0 : all.getFirst().kind().rank;
  }

  /** Writes the field {@code symptoms}. */
  void write(JsonOut out) {
    out.name("symptoms").beginArray();
    for (Symptom one : all) {
      out.beginObject().name("kind").value(one.kind().name().toLowerCase(Locale.ROOT));
      out.optional("name", one.name()).optional("reason", one.reason()).endObject();
    }
    out.endArray();
  }

  private static Optional<Kind> replication(StreamCatalog catalog, StreamId id) {
    return catalog
        .find(id)
        .map(
            stream -> {
              if (catalog.isUnavailable(stream)) {
                return catalog.lacksQuorum(stream) ? Kind.UNAVAILABLE : Kind.LEADERLESS;
              }
              if (catalog.missesServer(stream)) {
                return Kind.MISSES_SERVER;
              }
              return catalog.isDegraded(stream) ? Kind.REPLICA_BEHIND : null;
            });
  }

  private static Optional<Symptom> fullness(StreamConfig config, StreamInfo.State state) {
    if (config.discard() != Discard.NEW) {
      return Optional.empty();
    }
    long withNext = state.bytes() + state.bytes() / Math.max(1, state.messages());
    if (config.maxMsgs() > 0 && state.messages() >= config.maxMsgs()) {
      return Optional.of(new Symptom(Kind.FULL, "max_msgs", ""));
    }
    if (config.maxBytes() > 0 && withNext > config.maxBytes()) {
      return Optional.of(new Symptom(Kind.FULL, "max_bytes", ""));
    }
    if (config.maxMsgs() > 0 && state.messages() >= NEARLY_FULL * config.maxMsgs()) {
      return Optional.of(new Symptom(Kind.NEARLY_FULL, "max_msgs", ""));
    }
    return config.maxBytes() > 0 && state.bytes() >= NEARLY_FULL * config.maxBytes()
        ? Optional.of(new Symptom(Kind.NEARLY_FULL, "max_bytes", ""))
        : Optional.empty();
  }

  private static Optional<Symptom> cutOff(SourceInfo origin, Instant created) {
    Duration silence =
        origin.active() < 0
            ? Duration.between(created, WallClock.instant())
            : Duration.ofNanos(origin.active());
    return origin
        .error()
        .map(ApiError::description)
        .or(
            () ->
                Optional.of(silence)
                    .filter(time -> time.compareTo(SILENT_ORIGIN) > 0)
                    .map(time -> "no sign of it for " + GoDuration.format(time.withNanos(0))))
        .map(reason -> new Symptom(Kind.CUT_OFF, origin.source().name(), reason));
  }
}
