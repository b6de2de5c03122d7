package io.natrium.http.jetstream;

import static io.natrium.shared.jetstream.ApiError.NOT_READABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.util.Optional;

/**
 * The errors of the JetStream API as HTTP statuses. Its own codes are not those: a full stream and
 * a missing leader are both 503.
 */
public final class ApiErrors {

  private ApiErrors() {}

  /** Reads a response, and throws its error. */
  static JsonObject read(byte[] response) {
    JsonObject json = JsonObject.read(new String(response, UTF_8));
    Optional<ApiError> error = ApiError.in(json);
    if (error.isPresent()) {
      throw problemOf(error.get());
    }
    return json;
  }

  static Problem problemOf(ApiError error) {
    Problem problem = new Problem(statusOf(error), detailOf(error), error.errCode());
    return problem.isTemporary() ? problem.with(Problem.Fate.UNKNOWN) : problem;
  }

  private static String detailOf(ApiError error) {
    return switch (error.errCode()) {
      case ApiError.STREAM_NOT_FOUND -> "stream or bucket not found";
      case 10084, 10098 -> "a work queue cannot be read as events, which have no acknowledgements";
      default -> error.description();
    };
  }

  private static int statusOf(ApiError error) {
    return switch (error.errCode()) {
      case 10111 -> 400; // a rollup that the stream never permits
      case NOT_READABLE, 10002, 10026, 10039, 10120 -> 403; // rights and limits of the account
      case 10099, 10098, 10100, 10101, 10084, 10109 -> 409; // a work queue, or sealed
      case 10070, 10071, 10164 -> 412; // an expected ID or sequence
      case 10054, 10097 -> 413;
      case 10023, 10028, 10047, 10077 -> 507;
      default ->
          error.isTemporary() || error.code() == 429 || error.code() / 100 != 4
              ? 503
              : error.code() == 404 ? 404 : 400;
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
      read(reply.payload());
    }
  }
}
