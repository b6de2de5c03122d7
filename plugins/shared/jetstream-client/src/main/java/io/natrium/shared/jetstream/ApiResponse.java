package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Tells the API's responses from the replies of other subscribers, such as one of {@code >}. */
public final class ApiResponse {
  private static final String TYPE = "io.nats.jetstream.api.";
  private static final byte[] START = ("{\"type\":\"" + TYPE).getBytes(UTF_8);

  private ApiResponse() {}

  public static boolean isIn(Message reply) {
    return isIn(reply.buffer(), reply.payloadOffset(), reply.payloadLength());
  }

  /** Whether a payload is a response, or the server's refusal of the request. */
  public static boolean isIn(byte[] bytes, int offset, int length) {
    if (Arrays.equals(
        bytes, offset, offset + Math.min(length, START.length), START, 0, START.length)) {
      return true;
    }
    if (length == 0 || bytes[offset] != '{') {
      return false;
    }
    try {
      JsonObject json = JsonObject.read(new String(bytes, offset, length, UTF_8));
      int code = ApiError.in(json).map(ApiError::errCode).orElse(0);
      return json.text("type").startsWith(TYPE)
          || code == ApiError.INTERCEPTED
          || (code != 0 && json.has("type"));
    } catch (JsonException ofSubscriber) {
      return false;
    }
  }

  /** Whether another server has found no subscriber for the request. */
  public static boolean isNoResponders(Message reply) {
    return reply.payloadLength() == 0
        && reply.headerLength() > 0
        && HeaderBlock.of(reply).startsWith("NATS/1.0 503");
  }
}
