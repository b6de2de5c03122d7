package io.natrium.jetstream.objects;

import io.natrium.jetstream.config.KeptVersions;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.PublishTarget;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.VersionCounts;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Switches versions on for a stream. Whether a bucket without the key still has versions is looked
 * up when its leader first needs to know; from then on, only one that has them has a {@link
 * Publishing.Rule}. Owner: the shard.
 */
public final class ObjectVersions implements Publishing.Rule {

  private final RecordLog log;
  private final StreamMessages messages;
  private final Publishing publishing;
  private final ObjLongConsumer<String> purges;
  private final Runnable wake;
  private StreamConfig config;
  private @Nullable VersionedBucket versioned;
  private boolean isOn;
  private boolean isKnown;

  /**
   * Makes the switch.
   *
   * @param purges adds a record that removes the messages of a subject, at a time
   * @param wake has {@link #sweep} called soon
   */
  public ObjectVersions(
      StreamConfig config,
      RecordLog log,
      StreamMessages messages,
      Publishing publishing,
      ObjLongConsumer<String> purges,
      Runnable wake) {
    this.config = config;
    this.log = log;
    this.messages = messages;
    this.publishing = publishing;
    this.purges = purges;
    this.wake = wake;
    configure(config);
  }

  public void configure(StreamConfig changed) {
    config = changed;
    isOn = false;
    isKnown =
        KeptVersions.bucket(changed).isEmpty()
            || changed.mirror().isPresent()
            || !changed.sources().isEmpty()
            || changed.isBeingFilled();
    publishing.rule(isKnown ? null : this);
  }

  /** Nothing that was in flight is stored, or another server has led. */
  public void reset() {
    if (versioned != null) {
      versioned.reset();
    }
    configure(config);
  }

  private @Nullable VersionedBucket active() {
    if (!isKnown) {
      isKnown = true;
      Bucket bucket = new Bucket(KeptVersions.bucket(config).orElseThrow(), messages);
      isOn = KeptVersions.of(config) > 0 || bucket.lastVersion() != 0;
      if (isOn && versioned == null) {
        VersionLog records = new VersionLog(bucket, log, publishing, purges);
        versioned = new VersionedBucket(bucket, records, publishing, wake, config);
      } else if (versioned != null) {
        versioned.configure(config);
      }
      publishing.rule(isOn ? this : null);
    }
    return isOn ? versioned : null;
  }

  @Override
  public boolean takes(Message message, PublishHeaders headers) {
    VersionedBucket bucket = active();
    return bucket != null && bucket.takes(message, headers);
  }

  @Override
  public Publishing.Outcome decide(
      Message message, PublishHeaders headers, long now, Record into, Answer answer) {
    return Objects.requireNonNull(versioned).decide(message, headers, now, into, answer);
  }

  /** Whether a purge of a subject has to remove nothing, because a version needs those chunks. */
  public boolean holds(String subject) {
    VersionedBucket bucket = active();
    return bucket != null && bucket.holds(subject);
  }

  /** Runs a client's purge of another subject. Its result has to come on the shard. */
  public CompletionStage<Long> purge(String subject, Supplier<CompletionStage<Long>> purge) {
    VersionedBucket bucket = active();
    return bucket == null ? purge.get() : bucket.purge(subject, purge);
  }

  /** Removes some versions that are beyond the limit; gives when to go on. For the leader. */
  public long sweep(long now) {
    VersionedBucket bucket = active();
    return bucket == null ? PublishTarget.NEVER : bucket.sweep(now);
  }

  /** Empty unless the bucket keeps versions, or this server has found some as its leader. */
  public Optional<VersionCounts> counts() {
    int limit = KeptVersions.of(config);
    if (versioned != null) {
      return Optional.of(versioned.counts(limit));
    }
    return limit > 0 ? Optional.of(new VersionCounts(limit, 0, 0, 0, 0)) : Optional.empty();
  }
}
