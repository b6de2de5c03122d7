package io.natrium.mqtt.stream;

import io.natrium.shared.jetstream.ApiError;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** JetStream refused a request. The error codes are those of nats-server. */
public final class StreamException extends RuntimeException {
  public static final int TOO_MANY_CONSUMERS = 10026;
  public static final int STREAM_EXISTS = 10058;
  public static final int CONSUMER_EXISTS = 10148;

  private static final Set<Integer> WRONG_SEQUENCE = Set.of(ApiError.WRONG_LAST_SEQUENCE, 10164);
  private static final Set<Integer> NOT_DELETED = Set.of(10043, 10057);

  private static final long serialVersionUID = 1L;

  private final int code;
  private final boolean isTemporary;

  StreamException(String subject, ApiError error) {
    super(subject + ": " + error.description() + " (" + error.errCode() + ')', null, false, false);
    code = error.errCode();
    isTemporary = error.isTemporary();
  }

  /** The error code with which a stage failed, 0 if it failed for another reason. */
  public static int codeOf(Throwable failure) {
    return causeOf(failure) instanceof StreamException refused ? refused.code : 0;
  }

  /** What a stage failed with, without the wrapper that dependent stages add. */
  public static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  /** Says why a stage failed. A timeout and a cancellation have no message of their own. */
  public static String reasonOf(Throwable failure) {
    Throwable cause = causeOf(failure);
    if (cause.getMessage() != null) {
      return cause.getMessage();
    }
    if (cause instanceof TimeoutException) {
      return "no answer in time";
    }
    return isCancelled(cause) ? "the plugin has stopped" : cause.toString();
  }

  /** Whether a request was sent, and the plugin stopped before the answer came. */
  public static boolean isCancelled(Throwable failure) {
    return causeOf(failure) instanceof CancellationException;
  }

  /** Whether JetStream has decided against a request, as opposed to being unable to answer. */
  public static boolean isRefusal(Throwable failure) {
    return isConflict(failure)
        || (causeOf(failure) instanceof StreamException refused
            && refused.code != 0
            && !refused.isTemporary);
  }

  /** Whether a subject had another last sequence than a publish expected. */
  public static boolean isConflict(Throwable failure) {
    return WRONG_SEQUENCE.contains(codeOf(failure));
  }

  /** Whether a message that was to be replaced or deleted may have changed since it was read. */
  public static boolean isOutdated(Throwable failure) {
    return isConflict(failure) || NOT_DELETED.contains(codeOf(failure));
  }

  /** Whether JetStream has said that a stream does not exist, which its silence does not prove. */
  public static boolean lacksStream(Throwable failure) {
    return codeOf(failure) == ApiError.STREAM_NOT_FOUND;
  }
}
