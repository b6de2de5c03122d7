package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration of an orphan: a replica that the cluster does not assign to this server, and
 * whose data is kept. Its name is one that no stream can have, so the real name is free again. A
 * field that no release can run keeps it offline, also after a downgrade. Thread: any.
 */
public final class OrphanConfig {
  /** Why an orphan is offline. */
  public static final String REASON = "orphan - the cluster does not assign it to this server";

  /** What an operator can do about an orphan, for the log. */
  public static final String REMEDY =
      "Its data stays until $JS.API.ORPHAN.DELETE or $JS.API.ORPHAN.ADOPT names it";

  static final String FIELD = "natrium_orphan";

  private static final char SEPARATOR = '/';

  /** The metadata key that says how an orphan differed from the other replicas. */
  private static final String DIVERGED = "_natrium.diverged";

  private OrphanConfig() {}

  public static boolean isOrphan(String name) {
    return name.indexOf(SEPARATOR) >= 0;
  }

  /** The name that an orphan had as a stream. */
  public static String formerName(String orphan) {
    return orphan.substring(0, orphan.indexOf(SEPARATOR));
  }

  /** How an orphan differed from the other replicas; empty if it was only outdated. */
  public static Optional<String> divergence(StreamConfig config) {
    return Optional.ofNullable(config.metadata().get(DIVERGED))
        .filter(reason -> isOrphan(config.name()));
  }

  /**
   * Turns a stream into an orphan.
   *
   * @param now ns since 1970, which tells the orphans of one name apart
   */
  public static StoredConfig<StreamConfig> of(
      StoredConfig<StreamConfig> stream, long now, Optional<String> divergence) {
    Map<String, Object> fields = fields(stream);
    fields.put("name", stream.known().name() + SEPARATOR + now);
    fields.put(FIELD, true);
    Map<String, String> metadata = metadata(stream.known());
    divergence.ifPresent(reason -> metadata.put(DIVERGED, reason));
    fields.put("metadata", metadata);
    return StoredConfig.ofStream(new JsonOut().tree(fields).text());
  }

  /** Turns an orphan into a stream with one replica. */
  public static StoredConfig<StreamConfig> reinstated(StoredConfig<StreamConfig> orphan) {
    Map<String, Object> fields = fields(orphan);
    fields.put("name", formerName(orphan.known().name()));
    fields.put("num_replicas", 1);
    fields.put("metadata", metadata(orphan.known()));
    fields.remove(FIELD);
    return StoredConfig.ofStream(new JsonOut().tree(fields).text());
  }

  /**
   * Turns an orphan into a stream that can run beside the one that it came from. It takes nothing
   * that is meant for that stream, publishes nothing, and loses no message to its age or to an
   * acknowledgement.
   *
   * @param subjects empty for the name
   * @throws ApiException if the name or a subject is invalid
   */
  public static StreamConfig renamed(
      StreamConfig orphan, String name, List<String> subjects, ServerLimits limits) {
    Map<String, String> metadata = metadata(orphan);
    metadata.remove(KeptVersions.KEY);
    metadata.remove(Standby.KEY);
    StreamConfig config =
        orphan.closed().toBuilder()
            .name(name)
            .subjects(subjects)
            .numReplicas(1)
            .mirrorDirect(false)
            .retention(Retention.LIMITS)
            .maxAge(Duration.ZERO)
            .allowMsgTtl(false)
            .subjectDeleteMarkerTtl(Duration.ZERO)
            .allowMsgSchedules(false)
            .metadata(metadata)
            .build();
    StreamCheck check = new StreamCheck(limits, false, config);
    check.texts();
    return check.subjects();
  }

  private static Map<String, String> metadata(StreamConfig config) {
    Map<String, String> metadata = new TreeMap<>(config.metadata());
    metadata.remove(DIVERGED);
    return metadata;
  }

  private static Map<String, Object> fields(StoredConfig<StreamConfig> stored) {
    JsonOut known = new JsonOut();
    StreamConfigJson.write(stored.known(), known);
    String json = stored.unsupported() == null ? known.text() : stored.unsupported().json();
    return new LinkedHashMap<>(JsonObject.read(json).members());
  }
}
