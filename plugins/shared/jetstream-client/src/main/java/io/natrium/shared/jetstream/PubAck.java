package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.util.Optional;

/**
 * What a stream says of a publish. Any subscriber of the subject may reply too, and sooner, so a
 * publisher waits for the reply that {@link #isFrom} its stream.
 *
 * @param domain empty for none, and in most errors
 * @param sequence for a duplicate, that of the original
 */
public record PubAck(
    String stream,
    String domain,
    long sequence,
    boolean isDuplicate,
    Optional<ApiError> error,
    JsonObject json) {
  private static final int MAX_BYTES = 128 << 10;

  /** Reads the payload of a reply; empty if no stream has written it. */
  public static Optional<PubAck> read(byte[] payload) {
    if (payload.length == 0 || payload.length > MAX_BYTES || payload[0] != '{') {
      return Optional.empty();
    }
    try {
      JsonObject json = JsonObject.read(new String(payload, UTF_8));
      Optional<ApiError> error = ApiError.in(json);
      boolean isComplete =
          json.has("stream") && (error.isEmpty() ? json.has("seq") : error.get().errCode() != 0);
      return isComplete
          ? Optional.of(
              new PubAck(
                  json.text("stream"),
                  json.text("domain"),
                  json.number("seq"),
                  json.flag("duplicate"),
                  error,
                  json))
          : Optional.empty();
    } catch (JsonException ofSubscriber) {
      return Optional.empty();
    }
  }

  /** Whether a stream says that the publish was meant for another. */
  public boolean isMisdirected() {
    return error.isPresent() && error.get().errCode() == ApiError.OTHER_STREAM;
  }

  /** Whether it is the answer of a stream, in any domain if that is empty. */
  public boolean isFrom(String wantedStream, String wantedDomain) {
    return stream.equals(wantedStream)
        && !isMisdirected()
        && (wantedDomain.isEmpty()
            || domain.equals(wantedDomain)
            || (domain.isEmpty() && error.isPresent()));
  }

  /** The same, for a publisher whose own earlier attempt is the original. */
  public PubAck asOriginal() {
    return new PubAck(stream, domain, sequence, false, error, json);
  }
}
