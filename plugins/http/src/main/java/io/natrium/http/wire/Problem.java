package io.natrium.http.wire;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a request fails, as its client is told in the format of RFC 9457. Immutable. */
public final class Problem extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Problem.class);

  /** What became of the message that the request has sent, if any. */
  public enum Fate {
    /** It had no effect. */
    REFUSED,
    /** Nobody took it, so it may be sent again. */
    NO_RESPONDERS,
    /** It may have had its effect. */
    UNKNOWN
  }

  private final int status;
  private final String detail;
  private final long errorCode;
  private final Fate fate;

  public Problem(int status, String detail) {
    this(status, detail, 0);
  }

  /** A problem with the {@code err_code} of JetStream. */
  public Problem(int status, String detail, long errorCode) {
    this(status, detail, errorCode, Fate.REFUSED);
  }

  private Problem(int status, String detail, long errorCode, Fate fate) {
    super(detail, null, false, false);
    this.status = status;
    this.detail = detail;
    this.errorCode = errorCode;
    this.fate = fate;
  }

  /** The problem for which a stage has failed. Any other exception is a bug, and is logged. */
  public static Problem of(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Problem problem) {
      return problem;
    }
    if (cause instanceof JsonException) {
      return new Problem(502, "the answer is not one of JetStream: " + cause.getMessage())
          .with(Fate.UNKNOWN);
    }
    LOG.error("An HTTP request failed", failure);
    return new Problem(500, "the request failed; the server's log says why").with(Fate.UNKNOWN);
  }

  public Problem with(Fate other) {
    return new Problem(status, detail, errorCode, other);
  }

  /** For a write, 4xx promises that nothing was done. */
  public Problem ofWrite() {
    return status < 500 && fate == Fate.UNKNOWN
        ? new Problem(503, "the request may have had its effect: " + detail, errorCode, fate)
        : this;
  }

  public int status() {
    return status;
  }

  public String detail() {
    return detail;
  }

  public long errorCode() {
    return errorCode;
  }

  public Fate fate() {
    return fate;
  }

  public boolean isTemporary() {
    return status == 503 || status == 504;
  }

  public JsonOut json() {
    return new JsonOut()
        .beginObject()
        .name("type")
        .value("about:blank")
        .name("title")
        .value(HttpResponseStatus.valueOf(status).reasonPhrase())
        .name("status")
        .value(status)
        .name("detail")
        .value(detail)
        .optional("err_code", errorCode)
        .endObject();
  }
}
