package io.natrium.jetstream.api;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The polls of {@code natrium migrate}, which get no audit event. A stream that keeps the events
 * would otherwise have new messages to copy after each look at it. Thread: any.
 */
@NullMarked
final class MigrationReads {
  /** Anybody can set it, so it counts only for requests that change nothing. */
  private static final String HEADER = "Natrium-Migrate";

  private static final Pattern READS =
      Pattern.compile(
          "INFO|STREAM\\.(NAMES|LIST|(INFO|MSG\\.GET)\\..+)|CONSUMER\\.(NAMES|LIST|INFO)\\..+");

  private MigrationReads() {}

  /** A refusal is audited, unless it only says that something does not exist. */
  static boolean isUnaudited(ApiRequest request, Reply reply) {
    return request.header(HEADER) != null
        && READS.matcher(request.subject()).matches()
        && (!reply.isError() || reply.response().contains("\"error\":{\"code\":404,"));
  }
}
