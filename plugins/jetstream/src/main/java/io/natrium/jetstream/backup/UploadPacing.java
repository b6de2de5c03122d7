package io.natrium.jetstream.backup;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Paces the restore of a stream by its uploads, and decides when waiting for them is futile. Owner:
 * the stream's shard.
 */
@NullMarked
final class UploadPacing {

  /** With nothing to upload: the time for the log to free space, and for a cluster to count it. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(10);

  /** While the archive reports a problem. */
  private static final Duration MAX_FAILING = Duration.ofMinutes(1);

  /** Without a finished upload. Several chunks at once take minutes on a slow uplink. */
  private static final Duration MAX_SILENT = Duration.ofMinutes(5);

  private final ArchivePolicy policy;
  private long remoteBytes;

  /** When an upload has last ended, or none was due. */
  private long lastUpload;

  /** When the archive last had no problem. */
  private long lastHealthy;

  /** When a message was last stored, due or uploaded. */
  private long lastProgress;

  /** Why no room is to be expected, empty while there is hope. */
  private String obstacle = "";

  /** Begins at a time in ns on the clock of the later calls. */
  UploadPacing(ArchivePolicy policy, long now) {
    this.policy = policy;
    lastUpload = now;
    lastHealthy = now;
    lastProgress = now;
  }

  /**
   * Bytes that the restore may store now. Messages that wait for their upload take three quarters
   * of the room at most, so that other streams can go on. If uploads do not work it may take the
   * rest, because the backup may fit after all.
   */
  long allowance(ArchiveStatus status, long freeBytes, long now) {
    // The lag is measured only a few times a second.
    long excess = policy.localBytes() < 0 ? 0 : status.localBytes() - policy.localBytes();
    long due = Math.max(excess, status.progress().lagBytes());
    String problem = status.progress().problem();
    boolean hasUploaded = status.remoteBytes() != remoteBytes;
    remoteBytes = status.remoteBytes();
    lastUpload = hasUploaded || due == 0 ? now : lastUpload;
    lastHealthy = hasUploaded || problem.isEmpty() ? now : lastHealthy;
    lastProgress = hasUploaded || due > 0 ? now : lastProgress;
    obstacle = obstacle(problem, now);
    if (!obstacle.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return Math.max(due == 0 ? 1 : 0, freeBytes / 4 * 3 - due / 4);
  }

  private String obstacle(String problem, long now) {
    if (now - lastHealthy >= MAX_FAILING.toNanos()) {
      return "uploads make no room: " + problem;
    }
    if (now - lastUpload >= MAX_SILENT.toNanos()) {
      return "archive "
          + policy.archive()
          + " has taken no upload for "
          + MAX_SILENT.toMinutes()
          + " minutes";
    }
    return now - lastProgress >= MAX_IDLE.toNanos()
        ? "no message is due for the archive; lower natrium.local_bytes or natrium.local_age"
        : "";
  }

  /** The stream has taken messages. */
  void stored(long now) {
    lastProgress = now;
    obstacle = "";
  }

  /** The stream has refused a message. Throws unless uploads may yet make room for it. */
  void refused(ApiError refusal) {
    boolean lacksRoom =
        refusal.equals(ErrorCode.INSUFFICIENT_RESOURCES.with())
            || refusal.equals(ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.with());
    ErrorCode.STREAM_RESTORE_FAILED.when(!lacksRoom, refusal.description());
    ErrorCode.STREAM_RESTORE_FAILED.when(
        !obstacle.isEmpty(), refusal.description() + ", and " + obstacle);
  }
}
