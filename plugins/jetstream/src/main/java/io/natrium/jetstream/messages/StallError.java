package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.ArchiveRead;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Waiter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The error of a request that gives up on a stalled archive. Its text also tells another server of
 * the cluster which archive that is.
 */
@NullMarked
public final class StallError {
  private static final String START = "archive ";
  private static final String END = " does not answer at the moment, try again";
  private static final Pattern TEXT = Pattern.compile(START + "(.*)" + END);

  private StallError() {}

  /** Throws it if a reader waits for a stalled read that has taken so long. */
  public static void throwAfter(long maxMillis, Waiter waiter) {
    ArchiveRead read = waiter.stalledRead();
    if (read != null && read.millis() >= maxMillis) {
      throw ErrorCode.STREAM_FAILED.exception(START + read.archive() + END);
    }
  }

  /** The archive that a failure names; empty unless it is this error. */
  public static Optional<String> archiveOf(Throwable failure) {
    return ErrorCode.STREAM_FAILED.isCauseOf(failure)
        ? Optional.of(TEXT.matcher(ApiError.of(failure).description()))
            .filter(Matcher::matches)
            .map(text -> text.group(1))
        : Optional.empty();
  }
}
