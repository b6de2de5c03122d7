package io.natrium.shared.jetstream;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.util.Base64;

/**
 * A message of a stream.
 *
 * @param time in RFC 3339
 */
public record Stored(long sequence, String time, Message message) {
  /** Reads the response to {@code STREAM.MSG.GET}. */
  public static Stored in(JsonObject response) {
    JsonObject found = response.object("message");
    Base64.Decoder base64 = Base64.getDecoder();
    return new Stored(
        found.number("seq"),
        found.text("time"),
        Message.of(
            found.text("subject"),
            null,
            base64.decode(found.text("hdrs")),
            base64.decode(found.text("data"))));
  }

  /** The header block; empty for none. */
  public byte[] headers() {
    return message.headerLength() == 0 ? new byte[0] : message.headers();
  }
}
