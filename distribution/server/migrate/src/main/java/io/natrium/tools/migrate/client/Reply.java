package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;

/**
 * A message from a server. Each character of its subjects and headers stands for one byte.
 *
 * @param content the header block and the payload
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
public record Reply(String subject, String replyTo, byte[] content, int headerLength) {
  private static final String VERSION = "NATS/1.0 ";

  public String headers() {
    return new String(content, 0, headerLength, ISO_8859_1);
  }

  /** A status such as {@code 404 No Messages}; empty for none. */
  public String status() {
    return headerLength < content.length
        ? ""
        : headers()
            .lines()
            .findFirst()
            .filter(line -> line.startsWith(VERSION))
            .map(line -> line.substring(VERSION.length()))
            .orElse("");
  }

  public JsonObject json() {
    return JsonObject.read(new String(content, headerLength, content.length - headerLength, UTF_8));
  }

  /** The tag of the request that it answers. */
  public int tag() {
    return Integer.parseInt(subject, subject.lastIndexOf('.') + 1, subject.length(), 10);
  }

  /** Its bytes, as a pull request counts them. */
  public int size() {
    return subject.length() + replyTo.length() + content.length;
  }
}
