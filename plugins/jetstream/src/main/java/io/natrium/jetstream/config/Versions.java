package io.natrium.jetstream.config;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Entries of the metadata that say which level of the API a stream or consumer needs, and which one
 * the server has. The first is stored, the others are only shown, as is what a consumer waits for.
 * Thread: any.
 */
public final class Versions {

  /** The level of the API that this server has. */
  public static final int LEVEL = 5;

  private static final String REQUIRED = "_nats.req.level";
  private static final String SERVER = "_nats.ver";
  private static final String SERVER_LEVEL = "_nats.level";
  private static final String WAITS_FOR = "natrium.waits_for";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  private Versions() {}

  /**
   * Whether the server has the level that a request needs.
   *
   * @param headers header block of the request
   */
  public static boolean suffice(String headers) {
    String level = headers.isEmpty() ? null : HeaderBlock.value(headers, "Nats-Required-Api-Level");
    if (level != null && level.startsWith(ReadLimit.LEVEL)) {
      level = level.replace(ReadLimit.LEVEL, ""); // once for each limit
    }
    return level == null || parse(level) <= LEVEL;
  }

  private static Map<String, String> required(Map<String, String> metadata, int level) {
    Map<String, String> result = new HashMap<>(metadata);
    result.remove(SERVER);
    result.remove(SERVER_LEVEL);
    result.remove(WAITS_FOR);
    result.put(REQUIRED, Integer.toString(level));
    return result;
  }

  /** The configuration with the level that it needs. */
  static StreamConfig required(StreamConfig config) {
    int level = 0;
    if (config.allowMsgTtl() || !config.subjectDeleteMarkerTtl().isZero()) {
      level = 1;
    }
    if (config.allowMsgCounter()
        || config.allowAtomic()
        || config.allowMsgSchedules()
        || config.persistMode() == PersistMode.ASYNC) {
      level = 2;
    }
    if (config.allowBatched()) {
      level = 4;
    }
    return config.toBuilder().metadata(required(config.metadata(), level)).build();
  }

  /** The configuration with the level that it needs. */
  static ConsumerConfig required(ConsumerConfig config) {
    int level = 0;
    if (config.pauseUntil().filter(time -> !time.equals(JsonFields.NO_TIME)).isPresent()
        || config.priorityPolicy() != PriorityPolicy.NONE
        || !config.priorityGroups().isEmpty()
        || !config.priorityTimeout().isZero()) {
      level = 1;
    }
    if (config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
      level = 4;
    }
    return config.toBuilder().metadata(required(config.metadata(), level)).build();
  }

  /** Metadata that also says what a consumer waits for, unless that is empty. */
  public static Map<String, String> withWaitsFor(Map<String, String> metadata, String waitsFor) {
    if (waitsFor.isEmpty()) {
      return metadata;
    }
    Map<String, String> result = new HashMap<>(metadata);
    result.put(WAITS_FOR, waitsFor);
    return result;
  }

  /**
   * Metadata as clients are shown it.
   *
   * @param version of the server
   */
  public static Map<String, String> shown(Map<String, String> metadata, String version) {
    Map<String, String> result = new HashMap<>(metadata);
    result.put(SERVER, version);
    result.put(SERVER_LEVEL, Integer.toString(LEVEL));
    return result;
  }

  /** The level that the metadata of a stream or consumer asks for. */
  public static int requiredLevel(Map<String, String> metadata) {
    return parse(metadata.getOrDefault(REQUIRED, "0"));
  }

  /** What is no number is higher than any level. */
  private static int parse(String level) {
    return NUMBER.matcher(level).matches() ? Integer.parseInt(level) : Integer.MAX_VALUE;
  }
}
