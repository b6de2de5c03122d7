package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.config.StreamConfig;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A stream at one moment.
 *
 * @param config its configuration
 * @param created when it was created
 * @param isNew whether this request created it
 * @param state its messages
 * @param copied the stream that it mirrors, or its sources
 * @param versions empty unless it is a bucket with object versions
 * @param erasure its last erasure by subject
 * @param isLatest whether no other replica could have a later state at that moment
 */
public record StreamInfo(
    StreamConfig config,
    Instant created,
    boolean isNew,
    State state,
    List<SourceInfo> copied,
    Optional<VersionCounts> versions,
    ErasureMark erasure,
    boolean isLatest) {

  /**
   * The messages of a stream.
   *
   * @param messages number of messages
   * @param bytes their size as the limits count it
   * @param firstSeq sequence of the first one
   * @param firstTime ns since 1970, 0 if there is none
   * @param lastSeq sequence of the last one that was stored
   * @param lastTime ns since 1970, 0 if there was none
   * @param subjects number of subjects
   * @param deleted number of gaps between the first and the last one
   * @param lost sequences that damage has taken, 10,000 at most
   * @param consumers number of consumers
   * @param archive empty unless the stream uses an archive
   */
  public record State(
      long messages,
      long bytes,
      long firstSeq,
      long firstTime,
      long lastSeq,
      long lastTime,
      long subjects,
      long deleted,
      List<Long> lost,
      int consumers,
      Optional<ArchiveStatus> archive) {}
}
