package io.natrium.jetstream.objects;

import static io.natrium.jetstream.ingest.PublishTarget.NEVER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.KeptVersions;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.messages.VersionCounts;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The leader's work for a bucket that keeps versions, or still has some from the time when it did.
 * Owner: the shard.
 */
final class VersionedBucket {

  /** The ns between two steps of a sweep, in which other streams work. */
  private static final long SWEEP_PAUSE = 10_000_000;

  /** The ns after which a failed read is repeated. */
  private static final long RETRY_DELAY = 1_000_000_000;

  private final Bucket bucket;
  private final VersionLog log;
  private final Publishing publishing;
  private final Runnable wake;
  private final Puts puts;
  private final Sweep sweep;
  private final Waiter waiter;

  /** Where subjects have the token that says what they are. */
  private final byte[] prefix;

  private StreamConfig config;
  private int limit;
  private Takeover takeover;

  VersionedBucket(
      Bucket bucket, VersionLog log, Publishing publishing, Runnable wake, StreamConfig config) {
    this.bucket = bucket;
    this.log = log;
    this.publishing = publishing;
    this.wake = wake;
    this.config = config;
    puts = new Puts(bucket, log, publishing);
    sweep = new Sweep(bucket, log);
    waiter = Waiter.retrying(wake);
    prefix = ("$O." + bucket.name() + ".").getBytes(UTF_8);
    takeover = new Takeover(bucket, log);
    configure(config);
  }

  /** Takes a configuration, and assumes nothing of who has written the last messages. */
  void configure(StreamConfig changed) {
    config = changed;
    limit = KeptVersions.of(changed);
    takeover = new Takeover(bucket, log);
    sweep.restart();
  }

  /** Nothing that was in flight is stored, or another server has led. */
  void reset() {
    log.reset();
    configure(config);
  }

  VersionCounts counts(int configured) {
    return puts.counts(configured);
  }

  /** Takes descriptions and version subjects. Chunks pass at the cost of this comparison. */
  boolean takes(Message message, PublishHeaders headers) {
    byte[] bytes = message.buffer();
    int from = message.subjectOffset();
    int kind = from + prefix.length;
    if (message.subjectLength() < prefix.length + 3
        || bytes[kind] != 'M' && bytes[kind] != 'V'
        || bytes[kind + 1] != '.'
        || !Arrays.equals(bytes, from, kind, prefix, 0, prefix.length)) {
      return false;
    }
    boolean isExpiryMarker =
        headers.has(PublishHeader.MARKER_REASON) && message.payloadLength() == 0;
    return !isExpiryMarker && (bytes[kind] == 'V' || bucket.objectIn(message.subject()) != null);
  }

  Outcome decide(Message message, PublishHeaders headers, long now, Record into, Answer answer) {
    try {
      ErrorCode.STREAM_SEALED.when(config.sealed());
      ErrorCode.STREAM_ROLLUP_FAILED.when(config.denyPurge(), "rollup not permitted");
      String token = bucket.objectIn(message.subject());
      if (token == null) {
        throw ErrorCode.STREAM_STORE_FAILED.exception("only the server stores object versions");
      }
      return takeover.run(publishing.check().reads().waiter(), now) != Lookup.PENDING
          ? puts.decide(token, limit, new Puts.Publish(message, headers, now, into, answer))
          : Outcome.WAIT;
    } catch (ApiException refusal) {
      answer.rejected(refusal.error());
      return Outcome.ANSWER;
    }
  }

  /** Whether a subject is that of chunks that a version needs. */
  boolean holds(String subject) {
    String nuid = bucket.nuidIn(subject);
    return nuid != null && bucket.references(nuid) > 0;
  }

  /** Runs a client's purge of a subject, whose result comes on the shard. */
  CompletionStage<Long> purge(String subject, Supplier<CompletionStage<Long>> purge) {
    CompletionStage<Long> result = purge.get();
    String nuid = bucket.nuidIn(subject);
    if (nuid != null) {
      puts.purgeBegins(nuid);
      return result.whenComplete((count, failure) -> puts.purgeEnds(nuid));
    }
    String object = bucket.objectIn(subject);
    return result.thenApply(
        count -> {
          if (object != null && count > 0) {
            sweep.purged(object);
            wake.run();
          }
          return count;
        });
  }

  /** Does a step of the sweep; gives the time of the next one. */
  long sweep(long now) {
    if (sweep.isDone() || config.denyPurge()) {
      return NEVER;
    }
    try {
      if (takeover.run(waiter, now) != Lookup.PENDING) {
        sweep.step(limit, waiter, now);
      }
    } catch (ApiException unreadable) { // the log has reported the read
      return now + RETRY_DELAY;
    }
    return sweep.isDone() || waiter.isWaiting() ? NEVER : now + SWEEP_PAUSE;
  }
}
