package io.natrium.jetstream.config;

import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a consumer keeps the order of each key, as its metadata says. Immutable.
 *
 * @param token which token of the subject is the key, from 1 on; 0 if none is
 * @param header the header whose value is the key; empty if none is
 * @param lookAhead how many messages may wait for their keys
 */
public record OrderBy(int token, String header, int lookAhead) {

  public static final String KEY = "natrium.order_by";
  public static final String LOOK_AHEAD = "natrium.look_ahead";

  /**
   * A field of the stored configuration while the order is in force. Earlier releases ignore the
   * metadata, but run no consumer with a field that they do not know.
   */
  public static final String IN_FORCE = "natrium_order";

  private static final int DEFAULT_LOOK_AHEAD = 10_000;
  private static final int MAX_LOOK_AHEAD = 1_000_000;
  private static final String TOKEN = "token:";
  private static final String HEADER = "header:";
  private static final Pattern VALUE =
      Pattern.compile("subject|token:[1-9][0-9]{0,3}|header:[!-9;-~]{1,256}");
  private static final Pattern COUNT = Pattern.compile("[1-9][0-9]{0,6}");

  /** Whether the metadata asks for an order, validly or not. */
  public static boolean isWanted(ConsumerConfig config) {
    return config.metadata().containsKey(KEY);
  }

  /** Empty if none is wanted, or there is a {@link #problem}: earlier releases stored any value. */
  public static Optional<OrderBy> of(ConsumerConfig config) {
    if (!isWanted(config) || problem(config).isPresent()) {
      return Optional.empty();
    }
    String value = config.metadata().getOrDefault(KEY, "");
    String count = config.metadata().get(LOOK_AHEAD);
    return Optional.of(
        new OrderBy(
            value.startsWith(TOKEN) ? Integer.parseInt(value.substring(TOKEN.length())) : 0,
            value.startsWith(HEADER) ? value.substring(HEADER.length()) : "",
            count == null ? DEFAULT_LOOK_AHEAD : Integer.parseInt(count)));
  }

  /** Why the metadata is invalid, or the consumer cannot keep an order. */
  public static Optional<String> problem(ConsumerConfig config) {
    Map<String, String> metadata = config.metadata();
    String value = metadata.get(KEY);
    String count = metadata.get(LOOK_AHEAD);
    if (value == null) {
      return count == null ? Optional.empty() : Optional.of(LOOK_AHEAD + " requires " + KEY);
    }
    if (!VALUE.matcher(value).matches()) {
      return Optional.of(
          KEY + " must be subject, token:N with N from 1, or header:NAME, not " + Quoted.of(value));
    }
    if (count != null
        && !(COUNT.matcher(count).matches() && Integer.parseInt(count) <= MAX_LOOK_AHEAD)) {
      return Optional.of(
          LOOK_AHEAD + " must be from 1 to " + MAX_LOOK_AHEAD + ", not " + Quoted.of(count));
    }
    if (config.ackPolicy() != AckPolicy.EXPLICIT) {
      return Optional.of(KEY + " requires ack_policy explicit, because an ack frees one key");
    }
    if (config.replayPolicy() != ReplayPolicy.INSTANT) {
      return Optional.of(KEY + " requires replay_policy instant, because keys overtake each other");
    }
    if (config.direct() || config.sourcing()) {
      return Optional.of(KEY + " cannot be used for the consumer of a mirror or source");
    }
    return Optional.empty();
  }

  /** Rejects a new or changed consumer whose order cannot work. */
  public static void check(ConsumerConfig config, StreamConfig stream) {
    Optional<String> problem = problem(config);
    ErrorCode.CONSUMER_CREATE_FAILED.when(problem.isPresent(), problem.orElse(""));
    int token = of(config).map(OrderBy::token).orElse(0);
    List<String> filters =
        config.filterSubject().isEmpty()
            ? config.filterSubjects()
            : List.of(config.filterSubject());
    boolean keepsSubjects = stream.subjectTransform().isEmpty() && stream.sources().isEmpty();
    ErrorCode.CONSUMER_CREATE_FAILED.when(
        areShorter(filters, token)
            || filters.isEmpty() && keepsSubjects && areShorter(stream.subjects(), token),
        KEY + " names token " + token + ", which no subject of the consumer has");
  }

  private static boolean areShorter(List<String> subjects, int tokens) {
    return !subjects.isEmpty()
        && subjects.stream()
            .map(subject -> List.of(subject.split("\\.", -1)))
            .allMatch(parts -> parts.size() < tokens && !parts.contains(">"));
  }

  /** Whether both find the same key in every message. */
  public boolean hasKeysOf(OrderBy other) {
    return token == other.token && header.equalsIgnoreCase(other.header);
  }
}
