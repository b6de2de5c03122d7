package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The answer to a request, ready to send.
 *
 * @param response the JSON document
 * @param extras its headers, and what follows once it is sent
 */
record Reply(String response, boolean isError, AnswerExtras extras) {

  private static final String TYPE = "io.nats.jetstream.api.v1.";

  static Reply of(Endpoint endpoint, Consumer<JsonOut> fields, AnswerExtras extras) {
    return new Reply(document(endpoint, fields), false, extras);
  }

  static Reply error(Endpoint endpoint, Throwable failure) {
    return new Reply(
        document(endpoint, out -> ApiError.of(failure).write(out.name("error"))),
        true,
        new AnswerExtras());
  }

  private static String document(Endpoint endpoint, Consumer<JsonOut> fields) {
    JsonOut out =
        new JsonOut().beginObject().name("type").value(TYPE + endpoint.type() + "_response");
    fields.accept(out);
    return out.endObject().text();
  }

  /** The answer as a message to a reply subject. */
  Message to(String subject) {
    byte[] block = null;
    for (Map.Entry<String, String> header : extras.headers().entrySet()) {
      String before = block == null ? "" : new String(block, ISO_8859_1);
      block = HeaderBlock.with(before, header.getKey(), header.getValue());
    }
    return Message.of(subject, null, block, response.getBytes(UTF_8));
  }
}
