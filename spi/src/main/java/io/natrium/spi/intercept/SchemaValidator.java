package io.natrium.spi.intercept;

import io.natrium.spi.Stable;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Validates the payloads of streams that have the metadata key {@code natrium.schema}. A plugin
 * publishes it as a service, and JetStream calls it at the stream's leader.
 *
 * <p>Thread: those of JetStream, several at a time. A call must not block, and should return within
 * a millisecond. Longer work completes the future on another thread, while the stream's publishes
 * wait. A plugin that stops cancels its open futures; JetStream then asks its successor. Buffers
 * have an array, and are borrowed for the call.
 *
 * @since 1.5
 */
@Stable
public interface SchemaValidator {

  /** The key-value bucket in which an account keeps its schemas. */
  String BUCKET = "schemas";

  /** What a validation has found. */
  @Stable
  enum Status {
    VALID,
    INVALID,
    /** It could not be made, for example because the schema is missing. */
    UNAVAILABLE
  }

  /**
   * The result of a validation.
   *
   * @param reason for the publisher: one short line without values of the payload
   */
  @Stable
  record Result(Status status, String reason) {
    public static final Result VALID = new Result(Status.VALID, "");
  }

  /** Validates a payload for a stream against the schema that the stream names. */
  CompletableFuture<Result> validate(
      String account, String stream, String schema, ByteBuffer payload);

  /** Validates a schema that is being put into the {@link #BUCKET}. */
  CompletableFuture<Result> validateSchema(String account, String key, ByteBuffer schema);
}
