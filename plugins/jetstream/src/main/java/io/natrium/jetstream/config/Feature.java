package io.natrium.jetstream.config;

import java.util.Arrays;
import java.util.List;

/**
 * A feature that every replica of a stream must support before it is used. Earlier releases accept
 * its metadata key and ignore it, so servers announce the keys of their features in heartbeats.
 */
public enum Feature {
  /**
   * Chunk files that were segments, which an earlier release cannot open after a rollback. No
   * metadata switches them on.
   */
  ADOPTED_SEGMENTS("natrium.adopted_segments", false),
  /** Old messages in an archive. */
  ARCHIVE(ArchivePolicy.ARCHIVE, true),
  /** Records of uploads and pending deletions. No metadata switches them on. */
  ARCHIVE_LEDGER("natrium.archive_ledger", false),

  /** Calls that even out leaders and replicas. No metadata switches them on. */
  BALANCE("natrium.balance", false),

  /** Dates of messages that step back with the clock. No metadata switches them on. */
  CLOCK_STEPS("natrium.clock_steps", false),

  /** Declared streams that begin closed, which an earlier release would never open. */
  INCOMPLETE(Incomplete.KEY, false),
  /** Heartbeats that tell of streams to adopt. No metadata switches them on. */
  OPEN_OFFERS("natrium.open_offers", false),

  /** Consumers that keep the order of each key. */
  ORDER_BY("natrium.order_by", false),

  /** A leader that hands over passes requests on. No metadata switches it on. */
  RELAY("natrium.relay", false),

  /**
   * Servers reload the plugin one at a time, and wait for each other. No metadata switches it on.
   */
  RELOAD_TURNS("natrium.reload_turns", false),

  /** The scrub compares replicas. No metadata switches it on. */
  REPLICA_CHECKSUMS("natrium.replica_checksums", false),

  /** Reports of the bytes of each replica and of API requests. No metadata switches them on. */
  USAGE_REPORTS("natrium.usage_reports", false),

  /** A schedule ends when another one delivers to its subject. No metadata switches it on. */
  SCHEDULE_ENDS("natrium.schedule_ends", false),
  /** Copies of a migration, which an earlier release would open to clients. */
  STANDBY(Standby.KEY, true),

  /** Object buckets that keep former versions. */
  VERSIONS(KeptVersions.KEY, true);

  private final String key;
  private final boolean isOfStream;

  Feature(String key, boolean isOfStream) {
    this.key = key;
    this.isOfStream = isOfStream;
  }

  /** The metadata key that switches it on. */
  public String key() {
    return key;
  }

  /** The keys of the features of this release. */
  public static List<String> supported() {
    return Arrays.stream(values()).map(Feature::key).toList();
  }

  /** The features that the metadata of a stream switches on. */
  public static List<Feature> usedBy(StreamConfig stream) {
    return Arrays.stream(values())
        .filter(each -> each.isOfStream && stream.metadata().containsKey(each.key))
        .toList();
  }
}
