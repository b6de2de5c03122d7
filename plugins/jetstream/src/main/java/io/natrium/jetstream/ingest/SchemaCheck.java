package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.intercept.SchemaValidator;
import io.natrium.spi.intercept.SchemaValidator.Result;
import io.natrium.spi.intercept.SchemaValidator.Status;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Has the payloads of one stream validated: against its schema, or as schemas if it is their
 * bucket. While a validation runs on another thread, its message waits and is then offered again.
 * Owner: the shard.
 */
@NullMarked
public final class SchemaCheck {

  /**
   * What a stream's check needs of its surroundings.
   *
   * @param wake has the shard run a round; called on any thread
   */
  public record Context(SchemaService service, String account, Runnable wake) {}

  private static final String BUCKET_PREFIX = "$KV." + SchemaValidator.BUCKET + '.';
  private static final Result NO_PLUGIN =
      new Result(Status.UNAVAILABLE, "the plugin schemas is not running on the stream's leader");
  private static final Result FAILED = new Result(Status.UNAVAILABLE, "the validator has failed");

  /** A result is kept so long for a message that does not come again. */
  private static final long KEEP_NANOS = 5_000_000_000L;

  private static final int NANOS_PER_STEP = 4;

  /**
   * A validation that has run on another thread, until its message comes again.
   *
   * @param result null if it was cancelled
   */
  private record Deferred(@Nullable Result result, long finishedNanos) {
    /** Keeps no exception, whose stack trace would keep an unloaded plugin in memory. */
    static Deferred of(@Nullable Result result, @Nullable Throwable failure) {
      boolean hasFailed = failure != null && !(failure instanceof CancellationException);
      return new Deferred(hasFailed ? FAILED : result, Monotonic.nanos());
    }
  }

  private final Context context;
  private final String stream;

  /** Null for the bucket of schemas. */
  private final @Nullable StreamSchema schema;

  /** By a digest of the message. Publishes, sources and schedules may each have one. */
  private final Map<ByteBuffer, CompletableFuture<Deferred>> deferred = new HashMap<>();

  private @Nullable CompletableFuture<?> awaited;

  private SchemaCheck(Context context, String stream, @Nullable StreamSchema schema) {
    this.context = context;
    this.stream = stream;
    this.schema = schema;
  }

  /** Null if the stream has nothing to validate. */
  static @Nullable SchemaCheck of(Context context, StreamConfig config) {
    Optional<StreamSchema> schema = StreamSchema.of(config);
    return config.name().equals(StreamSchema.BUCKET_STREAM)
        ? new SchemaCheck(context, config.name(), null)
        : schema.map(named -> new SchemaCheck(context, config.name(), named)).orElse(null);
  }

  /** Whether a message waits for a validation, or for the plugin. */
  boolean isWaiting() {
    return awaited != null && !awaited.isDone();
  }

  /** Checks a message; the answer says why it is not to be stored. */
  Outcome check(Message message, PublishHeaders headers, WorkMeter meter, Answer answer) {
    if (isExempt(message, headers)) {
      return Outcome.STORE;
    }
    long start = Monotonic.nanos();
    Result result = isWaiting() ? null : validate(message, start);
    meter.spend((Monotonic.nanos() - start) / NANOS_PER_STEP);
    if (result == null) {
      return Outcome.WAIT;
    }
    if (result.status() == Status.VALID || (schema != null && !schema.isEnforced())) {
      return Outcome.STORE;
    }
    answer.rejected(error(result));
    return Outcome.ANSWER;
  }

  /** Delete markers have no document, nor have schedules that take theirs from a subject. */
  private boolean isExempt(Message message, PublishHeaders headers) {
    if (message.payloadLength() == 0
        && (headers.deletesKey()
            || (headers.has(PublishHeader.SCHEDULE)
                && headers.has(PublishHeader.SCHEDULE_SOURCE)))) {
      return true;
    }
    return schema == null
        && !(context.service().wasPresent() && message.subject().startsWith(BUCKET_PREFIX));
  }

  /** Null if the message has to come again. */
  private @Nullable Result validate(Message message, long now) {
    if (!deferred.isEmpty()) {
      deferred.values().removeIf(each -> now - each.join().finishedNanos() > KEEP_NANOS);
      CompletableFuture<Deferred> former = deferred.remove(digest(message));
      if (former != null && former.join().result() != null) {
        return former.join().result();
      }
    }
    SchemaValidator validator = context.service().validator();
    if (validator == null) {
      CompletableFuture<?> arrival = context.service().arrival();
      if (arrival != null && arrival.isDone() && !arrival.isCancelled()) {
        return schema == null ? Result.VALID : NO_PLUGIN; // a schema is checked again when used
      }
      await(arrival == null ? CompletableFuture.completedFuture(null) : arrival);
      return null;
    }
    ByteBuffer payload =
        ByteBuffer.wrap(message.buffer(), message.payloadOffset(), message.payloadLength());
    CompletableFuture<Result> result =
        schema == null
            ? validator.validateSchema(
                context.account(), message.subject().substring(BUCKET_PREFIX.length()), payload)
            : validator.validate(context.account(), stream, schema.name(), payload);
    if (result.state() == Future.State.SUCCESS) {
      return result.resultNow();
    }
    CompletableFuture<Deferred> later = result.handle(Deferred::of);
    deferred.put(digest(message), later);
    await(later);
    return null;
  }

  private void await(CompletableFuture<?> event) {
    awaited = event;
    Runnable wake = context.wake();
    var unused = event.whenComplete((any, failure) -> wake.run());
  }

  private static ByteBuffer digest(Message message) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(message.buffer(), message.subjectOffset(), message.subjectLength());
      digest.update((byte) ' ');
      digest.update(message.buffer(), message.payloadOffset(), message.payloadLength());
      return ByteBuffer.wrap(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private ApiError error(Result result) {
    String name = schema == null ? "the schema" : "schema " + Quoted.of(schema.name());
    if (result.status() == Status.INVALID) {
      return ApiError.invalidPayload(
          schema == null ? "invalid schema" : "message does not fit " + name, result.reason());
    }
    ApiError temporary = ErrorCode.CLUSTER_NOT_AVAILABLE.with();
    return new ApiError(
        temporary.code(), temporary.errCode(), name + " cannot be checked: " + result.reason());
  }
}
