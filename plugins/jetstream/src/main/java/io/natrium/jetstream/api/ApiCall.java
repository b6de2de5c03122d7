package io.natrium.jetstream.api;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A request as its endpoint sees it.
 *
 * @param request as it came
 * @param names what the subject names behind the path of the endpoint
 * @param account whose request it is
 * @param served its streams, consumers and limits
 * @param options in force
 * @param extras what the answer has beside its fields
 */
record ApiCall(
    ApiRequest request,
    List<String> names,
    ApiAccount account,
    JetStreamAccount served,
    JetStreamOptions options,
    AnswerExtras extras) {

  private static final Pattern EMPTY = Pattern.compile("\\{[ \\t\\r\\n]*+}|\\[]");

  /** What the subject names first: the stream. */
  String stream() {
    return names.get(0);
  }

  StreamId streamId() {
    return new StreamId(account.name(), stream());
  }

  /** What the subject names second: the consumer. */
  String consumer() {
    return names.get(1);
  }

  Advisories advisories() {
    return account.advisories();
  }

  /** Runs a change of the account's streams after those before it. */
  <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> change) {
    return account.changes().add(change);
  }

  /** Reads the fields of the body, of which none may be unknown. An empty body has no fields. */
  <T> T read(Function<JsonFields, T> reader) {
    try {
      String body = request.body();
      JsonFields fields = new JsonFields(JsonObject.read(body.isBlank() ? "{}" : body));
      T result = reader.apply(fields);
      fields.unknown().ifPresent(this::unknown);
      return result;
    } catch (JsonException invalid) {
      throw ErrorCode.INVALID_JSON.exception(invalid.getMessage());
    }
  }

  private void unknown(String field) {
    String problem = "json: unknown field " + Quoted.of(field);
    if (options.strict()) {
      throw new JsonException(problem);
    }
    account.noteInvalid(request.subject(), problem);
  }

  /** Reads the fields of a body that may be something else, which then has none. */
  <T> T readOptional(Function<JsonFields, T> reader) {
    String body = request.body().strip();
    return body.startsWith("{") || body.startsWith("[")
        ? read(reader)
        : reader.apply(new JsonFields(JsonObject.read("{}")));
  }

  /** Rejects a request without a body. */
  void requireBody() {
    if (isEmpty()) {
      throw ErrorCode.BAD_REQUEST.exception();
    }
  }

  /** Rejects a request with a body. */
  void requireNoBody() {
    if (!isEmpty()) {
      throw ErrorCode.NOT_EMPTY_REQUEST.exception();
    }
  }

  private boolean isEmpty() {
    String body = request.body().strip();
    return body.isEmpty() || EMPTY.matcher(body).matches();
  }
}
