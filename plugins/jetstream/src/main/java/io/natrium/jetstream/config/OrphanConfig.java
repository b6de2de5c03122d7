package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.LinkedHashMap;
import java.util.Map;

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

  private OrphanConfig() {}

  public static boolean isOrphan(String name) {
    return name.indexOf(SEPARATOR) >= 0;
  }

  /** The name that an orphan had as a stream. */
  public static String formerName(String orphan) {
    return orphan.substring(0, orphan.indexOf(SEPARATOR));
  }

  /**
   * Turns a stream into an orphan.
   *
   * @param now ns since 1970, which tells the orphans of one name apart
   */
  public static StoredConfig<StreamConfig> of(StoredConfig<StreamConfig> stream, long now) {
    Map<String, Object> fields = fields(stream);
    fields.put("name", stream.known().name() + SEPARATOR + now);
    fields.put(FIELD, true);
    return StoredConfig.ofStream(new JsonOut().tree(fields).text());
  }

  /** Turns an orphan into a stream with one replica. */
  public static StoredConfig<StreamConfig> reinstated(StoredConfig<StreamConfig> orphan) {
    Map<String, Object> fields = fields(orphan);
    fields.put("name", formerName(orphan.known().name()));
    fields.put("num_replicas", 1);
    fields.remove(FIELD);
    return StoredConfig.ofStream(new JsonOut().tree(fields).text());
  }

  private static Map<String, Object> fields(StoredConfig<StreamConfig> stored) {
    JsonOut known = new JsonOut();
    StreamConfigJson.write(stored.known(), known);
    String json = stored.unsupported() == null ? known.text() : stored.unsupported().json();
    return new LinkedHashMap<>(JsonObject.read(json).members());
  }
}
