package io.natrium.quotas;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A message by which a client deletes a key or an object. It may pass a storage limit if it has no
 * room for data, and cannot be stored again and again. Immutable.
 *
 * @param rollsUp whether it replaces the messages of its subject
 * @param size bytes of its payload, which only the description of an object has
 */
record DeleteMarker(boolean rollsUp, int size) {

  private static final SubjectSet KEYS = new SubjectSet(List.of("$KV.*.>"));
  private static final SubjectSet OBJECTS = new SubjectSet(List.of("$O.*.M.>"));
  private static final String OPERATION = "KV-Operation";
  private static final int MAX_HEADERS = 512;

  /** The headers that clients and the server give to a marker. */
  private static final Pattern HEADERS =
      Pattern.compile(
          "NATS/1\\.0\r\n((KV-Operation|Nats-(Rollup|TTL|Msg-Id|Expected-(Stream|Address|"
              + "Last-Subject-Sequence))|Natrium-Sender(-Account)?"
              + "|Content-Type|trace(parent|state)):.*\r\n)*\r\n",
          Pattern.CASE_INSENSITIVE);

  /** The description of a deleted object may be so much longer, as another client writes it. */
  private static final int GROWTH = 256;

  /** Empty for any other message. */
  static Optional<DeleteMarker> of(Message message) {
    String block = message.headerLength() > MAX_HEADERS ? "" : HeaderBlock.of(message);
    if (!HEADERS.matcher(block).matches()) {
      return Optional.empty();
    }
    boolean rollsUp = "sub".equals(HeaderBlock.value(block, "Nats-Rollup"));
    boolean isMarker =
        KEYS.matches(message)
            ? message.payloadLength() == 0 && isDeletedKey(block)
            : OBJECTS.matches(message) && rollsUp && isDeletedObject(message.payload());
    return isMarker
        ? Optional.of(new DeleteMarker(rollsUp, message.payloadLength()))
        : Optional.empty();
  }

  /** Whether it deletes the last message of its subject, as the API gives that. */
  boolean deletes(JsonObject last) {
    if (!last.has("seq")) {
      return false;
    }
    if (size == 0) {
      byte[] headers = Base64.getDecoder().decode(last.text("hdrs"));
      return rollsUp || !isDeletedKey(new String(headers, ISO_8859_1));
    }
    byte[] description = Base64.getDecoder().decode(last.text("data"));
    return size <= description.length + (isDeletedObject(description) ? 0 : GROWTH);
  }

  private static boolean isDeletedKey(String block) {
    String operation = HeaderBlock.value(block, OPERATION);
    return "DEL".equals(operation) || "PURGE".equals(operation);
  }

  private static boolean isDeletedObject(byte[] description) {
    try {
      return JsonObject.read(new String(description, UTF_8)).flag("deleted");
    } catch (JsonException invalid) {
      return false;
    }
  }
}
