package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A message of a dead-letter stream. Immutable.
 *
 * @param time when that stream has stored it, in RFC 3339
 * @param headers its header block
 */
@NullMarked
record DeadLetter(long sequence, String time, String headers, Message message) {

  /** The stream, the consumer, the sequence and the date, and maybe the number of a delivery. */
  private static final Pattern ID =
      Pattern.compile("[^.]+\\.[^.]+\\.(\\d{1,18})\\.(\\d{1,19})(\\.\\d+)?");

  /** The message that the consumer has given up; {@code date} is in ns since 1970. */
  record Original(long sequence, String date) {}

  /** Reads the response to {@code STREAM.MSG.GET}. */
  static DeadLetter in(JsonObject response) {
    JsonObject found = response.object("message");
    Base64.Decoder base64 = Base64.getDecoder();
    String headers = new String(base64.decode(found.text("hdrs")), ISO_8859_1);
    // The dead-letter stream may have transformed the subject.
    String subject = Objects.toString(HeaderBlock.value(headers, "Nats-Subject"), "");
    return new DeadLetter(
        found.number("seq"),
        found.text("time"),
        headers,
        Message.of(subject, null, null, base64.decode(found.text("data"))));
  }

  /** Whether a consumer has given it up. */
  boolean isOf(String stream, String consumer) {
    return header("Nats-Stream").equals(stream)
        && header("Natrium-Consumer").equals(consumer)
        && ID.matcher(header("Nats-Msg-Id")).matches()
        && Subjects.isValidLiteral(message.subject());
  }

  /** Call it only for a letter that {@link #isOf} a consumer. */
  Original original() {
    Matcher id = ID.matcher(header("Nats-Msg-Id"));
    if (!id.matches()) {
      throw new IllegalStateException("no dead letter");
    }
    return new Original(Long.parseLong(id.group(1)), id.group(2));
  }

  /** The message with its publisher's headers. Its ID makes a second attempt a duplicate. */
  Message copy() {
    StringBuilder block = new StringBuilder("NATS/1.0\r\n");
    for (String line : headers.split("\r\n")) {
      if (line.indexOf(':') > 0 && !line.startsWith("Nats-") && !line.startsWith("Natrium-")) {
        block.append(line).append("\r\n");
      }
    }
    String id = "resent." + header("Nats-Msg-Id");
    byte[] withId = HeaderBlock.with(block.append("\r\n").toString(), "Nats-Msg-Id", id);
    return Message.of(message.subject(), null, withId, message.payload());
  }

  private String header(String name) {
    return Objects.toString(HeaderBlock.value(headers, name), "");
  }
}
