package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;

/**
 * The errors of the JetStream API as HTTP statuses. Its own codes are not those: a full stream and
 * a missing leader are both 503.
 */
public final class ApiErrors {
  static final int NO_MESSAGE = 10037;
  static final int OTHER_STREAM = 10060;
  private static final int NOT_READABLE = 19001;

  private ApiErrors() {}

  /** Reads a response, and throws its error. */
  static JsonObject read(Message response) {
    JsonObject json = JsonObject.read(new String(response.payload(), UTF_8));
    if (json.has("error")) {
      JsonObject error = json.object("error");
      Problem problem = new Problem(statusOf(error), detailOf(error), error.number("err_code"));
      throw problem.isTemporary() ? problem.with(Problem.Fate.UNKNOWN) : problem;
    }
    return json;
  }

  private static String detailOf(JsonObject error) {
    return switch ((int) error.number("err_code")) {
      case 10059 -> "stream or bucket not found";
      case 10084, 10098 -> "a work queue cannot be read as events, which have no acknowledgements";
      default -> error.text("description");
    };
  }

  private static int statusOf(JsonObject error) {
    return switch ((int) error.number("err_code")) {
      case NOT_READABLE, 10002, 10026, 10039, 10120 -> 403; // rights and limits of the account
      case OTHER_STREAM -> 404;
      case 10099, 10098, 10100, 10101, 10084, 10109, 10158 ->
          409; // a work queue, sealed, or the same ID in flight
      case 10070, 10071, 10164 -> 412; // an expected ID or sequence
      case 10054, 10097 -> 413;
      case 10023, 10028, 10047, 10077 -> 507;
      default ->
          error.number("code") == 404
              ? 404
              : error.number("code") / 100 == 4 && error.number("code") != 429 ? 400 : 503;
    };
  }

  /** Throws 403 if a reply says that a read is beyond the user's permissions. */
  public static void checkReadable(Message reply) {
    String status = Caller.statusOf(reply);
    if (status.startsWith("403")) {
      throw new Problem(403, status.substring(3).strip(), NOT_READABLE);
    }
    String start =
        new String(
            reply.buffer(),
            reply.payloadOffset(),
            Math.min(reply.payloadLength(), 200),
            ISO_8859_1);
    if (start.contains("\"err_code\":" + NOT_READABLE)) {
      read(reply);
    }
  }
}
