package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.function.Function;

/**
 * A message of a stream.
 *
 * @param time in RFC 3339
 */
public record Stored(long sequence, String time, Message message) {
  /** Its last quote opens the value. No text has this, because the quotes in one are escaped. */
  private static final String DATA = ",\"data\":\"";

  /** Characters that are decoded at a time; a multiple of four. */
  private static final int SLICE = 64 << 10;

  /** Reads the response to {@code STREAM.MSG.GET}. */
  public static Stored in(JsonObject response) {
    return in(response, ByteBuffer.wrap(response.object("message").text("data").getBytes(UTF_8)));
  }

  /**
   * Reads that response, and decodes its data straight into the message.
   *
   * @param reader parses the rest of the response, and throws its error
   */
  public static Stored in(Message response, Function<byte[], JsonObject> reader) {
    ByteBuffer json =
        ByteBuffer.wrap(response.buffer(), response.payloadOffset(), response.payloadLength());
    ByteBuffer data = dataIn(json);
    JsonObject rest = reader.apply(without(data, json));
    return data.hasRemaining() ? in(rest, data) : in(rest);
  }

  /** That response with empty data. */
  public static byte[] withoutData(byte[] response) {
    ByteBuffer json = ByteBuffer.wrap(response);
    return without(dataIn(json), json);
  }

  /** The characters of the data; none if it is not written as servers do. */
  private static ByteBuffer dataIn(ByteBuffer json) {
    byte[] bytes = json.array();
    int from = json.position();
    for (int matched = 0; from < json.limit() && matched < DATA.length(); from++) {
      matched = bytes[from] == DATA.charAt(matched) ? matched + 1 : bytes[from] == ',' ? 1 : 0;
    }
    int to = from;
    while (to < json.limit() && bytes[to] != '"' && bytes[to] != '\\') {
      to++;
    }
    return ByteBuffer.wrap(bytes, from, to < json.limit() && bytes[to] == '"' ? to - from : 0);
  }

  private static byte[] without(ByteBuffer part, ByteBuffer whole) {
    return ByteBuffer.allocate(whole.remaining() - part.remaining())
        .put(whole.duplicate().limit(part.position()))
        .put(whole.duplicate().position(part.limit()))
        .array();
  }

  private static Stored in(JsonObject response, ByteBuffer data) {
    JsonObject found = response.object("message");
    Base64.Decoder base64 = Base64.getDecoder();
    byte[] subject = found.text("subject").getBytes(UTF_8);
    byte[] headers = base64.decode(found.text("hdrs"));
    int start = subject.length + headers.length;
    ByteBuffer all = ByteBuffer.allocate(start + (data.remaining() + 3) / 4 * 3);
    all.put(subject).put(headers);
    for (int at = data.position(); at < data.limit(); at += SLICE) {
      all.put(base64.decode(data.slice(at, Math.min(SLICE, data.limit() - at))));
    }
    Message message = new Message().wrap(all.array()).subject(0, subject.length);
    message.headers(subject.length, headers.length).payload(start, all.position() - start);
    return new Stored(found.number("seq"), found.text("time"), message);
  }

  /** The header block; empty for none. */
  public byte[] headers() {
    return message.headerLength() == 0 ? new byte[0] : message.headers();
  }
}
