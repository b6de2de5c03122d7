package io.natrium.jetstream.config;

import io.natrium.shared.log.FailureText;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An error as the API tells it. Clients match on all three fields.
 *
 * @param code like a status of HTTP
 * @param errCode number of the error, never changed once published
 * @param description text with its parameters filled in
 */
public record ApiError(int code, int errCode, String description) {

  /** The code of all refusals by plugins. */
  private static final int INVALID_PAYLOAD = 19002;

  private static final Logger LOG = LoggerFactory.getLogger(ApiError.class);

  /** What a client is told of a failure. A failure that is no rejection is also logged. */
  public static ApiError of(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof ApiException rejection) {
      return rejection.error();
    }
    LOG.warn("JetStream API request failed", cause);
    return ErrorCode.STREAM_FAILED.with(FailureText.of(cause));
  }

  /** The failure of a stage without its wrapper. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** The error for a payload that does not fit its schema. The log gets only the summary. */
  public static ApiError invalidPayload(String summary, String detail) {
    return new ApiError(400, INVALID_PAYLOAD, summary + ": " + detail);
  }

  /** The same error with a detail behind its description. */
  public ApiError withDetail(String detail) {
    return new ApiError(code, errCode, description + ": " + detail);
  }

  /** Whether this is an {@link #invalidPayload}, which no retry mends. */
  public boolean isInvalidPayload() {
    return errCode == INVALID_PAYLOAD;
  }

  /** Reads what {@link #write} wrote. */
  public static ApiError read(JsonObject error) {
    return new ApiError(
        (int) error.number("code"), (int) error.number("err_code"), error.text("description"));
  }

  /** The description for the log and monitoring, without the header value that it may quote. */
  public String reason() {
    if (errCode == ErrorCode.READ_NOT_PERMITTED.number()) {
      return ErrorCode.READ_NOT_PERMITTED.with("a subject").description();
    }
    boolean quotes =
        errCode == ErrorCode.STREAM_WRONG_LAST_MSG_ID.number()
            || errCode == ErrorCode.STREAM_ROLLUP_FAILED.number()
            || isInvalidPayload();
    int colon = quotes ? description.indexOf(':') : -1;
    return colon < 0 ? description : description.substring(0, colon);
  }

  /** Writes the error as an object. */
  public void write(JsonOut out) {
    out.beginObject().name("code").value(code).name("err_code").value(errCode);
    out.name("description").value(description).endObject();
  }
}
