package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The answer to a request, ready to send.
 *
 * @param response the JSON document. The {@linkplain AnswerExtras#data data} of a stored message is
 *     an empty text in it
 * @param extras its headers and data, and what follows once it is sent
 */
record Reply(String response, boolean isError, AnswerExtras extras) {

  private static final String TYPE = "io.nats.jetstream.api.v1.";

  /** Its last quote opens the value. No text has this, because the quotes in one are escaped. */
  private static final String DATA = ",\"data\":\"";

  /** Bytes that are encoded at a time; a multiple of three needs no padding. */
  private static final int SLICE = 48 << 10;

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

  /** The document with its data. */
  String whole() {
    if (extras.data().length == 0) {
      return response;
    }
    Message all = to("");
    return new String(all.buffer(), all.payloadOffset(), all.payloadLength(), UTF_8);
  }

  /** Bytes of its data in base64. */
  int encodedLength() {
    return (extras.data().length + 2) / 3 * 4;
  }

  /** The answer as a message to a reply subject. The data is encoded straight into it. */
  Message to(String subject) {
    byte[] block = {};
    for (Map.Entry<String, String> header : extras.headers().entrySet()) {
      block = HeaderBlock.with(new String(block, ISO_8859_1), header.getKey(), header.getValue());
    }
    byte[] data = extras.data();
    if (data.length == 0) {
      return Message.of(subject, null, block, response.getBytes(UTF_8));
    }
    int gap = response.indexOf(DATA) + DATA.length();
    byte[] name = subject.getBytes(UTF_8);
    byte[] before = response.substring(0, gap).getBytes(UTF_8);
    byte[] after = response.substring(gap).getBytes(UTF_8);
    int length = before.length + encodedLength() + after.length;
    ByteBuffer all = ByteBuffer.allocate(name.length + block.length + length);
    all.put(name).put(block).put(before);
    for (int at = 0; at < data.length; at += SLICE) {
      all.put(
          Base64.getEncoder().encode(ByteBuffer.wrap(data, at, Math.min(SLICE, data.length - at))));
    }
    return new Message()
        .wrap(all.put(after).array())
        .subject(0, name.length)
        .headers(name.length, block.length)
        .payload(name.length + block.length, length);
  }
}
