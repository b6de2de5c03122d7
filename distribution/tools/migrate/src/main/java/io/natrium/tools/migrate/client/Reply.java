package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.util.Arrays;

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

  /** Whether it is a response of the JetStream API, or the server's refusal of a request. */
  public boolean isOfApi() {
    return ApiResponse.isIn(content, headerLength, content.length - headerLength);
  }

  /** Whether it decides a publish to a stream, which is in any domain if that is empty. */
  public boolean isOfStream(String stream, String domain) {
    return PubAck.read(Arrays.copyOfRange(content, headerLength, content.length))
        .map(ack -> ack.isFrom(stream, domain))
        .orElseGet(this::isOfApi);
  }

  /** Whether it answers a request on {@code $SYS.REQ}. */
  public boolean isOfSystem() {
    try {
      return json().object("server").has("id") || isOfApi();
    } catch (JsonException ofSubscriber) {
      return false;
    }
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
