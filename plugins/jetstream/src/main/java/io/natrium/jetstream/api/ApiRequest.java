package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Map;
import java.util.Objects;

/**
 * A request as it came.
 *
 * @param subject where it was sent, without the prefix of the API
 * @param reply where the answer goes, null for nowhere
 * @param headers its header block, empty for none
 * @param body its payload
 * @param maxStallMillis how long a get may wait for a stalled archive
 */
record ApiRequest(String subject, String reply, String headers, String body, long maxStallMillis) {

  /** The header by which a server describes the client. */
  static final String WHO_ASKS = "Nats-Request-Info";

  /** Copies a message whose subject begins with a prefix. */
  static ApiRequest of(Message message, int prefix) {
    String body =
        new String(message.buffer(), message.payloadOffset(), message.payloadLength(), UTF_8);
    return new ApiRequest(
        message.subject().substring(prefix), message.reply(), HeaderBlock.of(message), body, 0);
  }

  ApiRequest withMaxStall(long millis) {
    return new ApiRequest(subject, reply, headers, body, millis);
  }

  /** The same request of somebody who may read no stored message. */
  ApiRequest readingNothing() {
    return new ApiRequest(subject, reply, ReadLimit.NOTHING.addTo(headers), body, maxStallMillis);
  }

  /**
   * Whether it could read, and the server may have published it for a client, as it does with
   * answers, republished messages, deliveries and MQTT wills. None of these has a client's reply
   * subject.
   */
  boolean mayBeRelayedRead(Endpoint endpoint) {
    return reply == null ? ReadRule.of(endpoint).redirects() : reply.startsWith("$JS.");
  }

  /** Characters of all its parts. */
  int length() {
    return subject.length()
        + (reply == null ? 0 : reply.length())
        + headers.length()
        + body.length();
  }

  /** What a header says, null if it is not there. */
  String header(String name) {
    return headers.isEmpty() ? null : HeaderBlock.value(headers, name);
  }

  /** Whether the request has come into an account through the import of another one. */
  boolean isForeignTo(String account) {
    String origin = origin();
    return !origin.isEmpty() && !origin.equals(account);
  }

  /** The account that has sent or last passed on the request; empty if no header says it. */
  String origin() {
    JsonObject client = client();
    return client.text("svc", client.text("acc"));
  }

  /** What the server of the client says about the client; no fields if it says nothing valid. */
  JsonObject client() {
    try {
      return JsonObject.read(Objects.toString(header(WHO_ASKS), "{}"));
    } catch (JsonException invalid) {
      return new JsonObject(Map.of());
    }
  }
}
