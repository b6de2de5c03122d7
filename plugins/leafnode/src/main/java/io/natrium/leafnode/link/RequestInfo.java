package io.natrium.leafnode.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Binds the header {@code Nats-Request-Info} to the account of a connection. Services trust the
 * header, so a leaf node must not name another account in it. Thread: any.
 */
final class RequestInfo {

  private static final String NAME = "Nats-Request-Info";
  private static final byte[] LINE = ('\n' + NAME.toLowerCase(Locale.ROOT)).getBytes(US_ASCII);
  private static final int LOWER_CASE = 0x20;

  private RequestInfo() {}

  /** The message itself if it has no such header, or else a copy that names the account. */
  static Message bind(Message message, String account) {
    if (!isIn(message)) {
      return message;
    }
    String block = HeaderBlock.of(message);
    String value = HeaderBlock.value(block, NAME);
    if (value == null) {
      return message;
    }
    Map<String, Object> fields = read(value);
    fields.remove("svc");
    fields.put("acc", account);
    byte[] headers = HeaderBlock.with(block, NAME, new JsonOut().tree(fields).text());
    return Message.of(message.subject(), message.reply(), headers, message.payload());
  }

  private static Map<String, Object> read(String value) {
    try {
      return new LinkedHashMap<>(JsonObject.read(value).withNamesInLowerCase().members());
    } catch (JsonException unreadable) {
      return new LinkedHashMap<>(); // the header then tells the account alone
    }
  }

  private static boolean isIn(Message message) {
    byte[] buffer = message.buffer();
    int last = message.headerOffset() + message.headerLength() - LINE.length;
    for (int at = message.headerOffset(); at < last; at++) {
      int same = buffer[at] == LINE[0] ? 1 : 0;
      while (same > 0 && same < LINE.length && (buffer[at + same] | LOWER_CASE) == LINE[same]) {
        same++;
      }
      if (same == LINE.length) {
        return true;
      }
    }
    return false;
  }
}
