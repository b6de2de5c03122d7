package io.natrium.shared.jetstream;

import io.natrium.spi.json.JsonObject;
import java.util.Optional;
import java.util.Set;

/**
 * The error in a response or PubAck.
 *
 * @param code looks like an HTTP status, but a full stream and a missing leader are both 503
 * @param errCode says what is wrong
 */
public record ApiError(int code, int errCode, String description) {
  public static final int NO_PEERS = 10005;
  public static final int UNAVAILABLE = 10008;
  public static final int CONSUMER_NOT_FOUND = 10014;
  public static final int NO_MESSAGE = 10037;
  public static final int STREAM_NOT_FOUND = 10059;
  public static final int OTHER_STREAM = 10060;
  public static final int WRONG_LAST_SEQUENCE = 10071;
  public static final int NOT_CLUSTERED = 10074;
  public static final int DUPLICATE_IN_FLIGHT = 10158;
  public static final int NOT_READABLE = 19001;
  public static final int INTERCEPTED = 19002;

  /** Errors of elections, of servers that are away, of writes in flight and of overload. */
  private static final Set<Integer> TEMPORARY =
      Set.of(
          10004,
          UNAVAILABLE,
          10009,
          10041,
          10104,
          10118,
          10119,
          DUPLICATE_IN_FLIGHT,
          10164,
          10167,
          10210,
          10211);

  /** The error of a response, if it has one. */
  public static Optional<ApiError> in(JsonObject response) {
    if (!response.has("error")) {
      return Optional.empty();
    }
    JsonObject error = response.object("error");
    return Optional.of(
        new ApiError(
            (int) error.number("code"), (int) error.number("err_code"), error.text("description")));
  }

  /** Whether the same request may succeed soon, without anybody's help. */
  public boolean isTemporary() {
    return TEMPORARY.contains(errCode) || (errCode == NO_PEERS && description.contains("offline"));
  }
}
