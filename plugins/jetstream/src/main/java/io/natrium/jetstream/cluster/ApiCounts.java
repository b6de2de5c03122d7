package io.natrium.jetstream.cluster;

import io.natrium.spi.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The requests that the API has answered for an account, and how many of them failed. Immutable.
 */
@NullMarked
public record ApiCounts(long total, long errors) {
  public static final ApiCounts NONE = new ApiCounts(0, 0);

  public ApiCounts plus(ApiCounts other) {
    return new ApiCounts(total + other.total, errors + other.errors);
  }

  Map<String, Object> fields() {
    return Map.of("total", total, "errors", errors);
  }

  static ApiCounts read(JsonObject fields) {
    return new ApiCounts(fields.number("total"), fields.number("errors"));
  }
}
