package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Locale;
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
 * @param room bytes of the largest stored message that its answer has heap for
 */
record ApiRequest(
    String subject, String reply, String headers, String body, long maxStallMillis, long room) {

  /** The header by which a server describes the client. */
  static final String WHO_ASKS = "Nats-Request-Info";

  /** A request with room for a small message. */
  ApiRequest(String subject, String reply, String headers, String body, long maxStallMillis) {
    this(subject, reply, headers, body, maxStallMillis, LargeAnswers.SMALL);
  }

  /** Copies a message whose subject begins with a prefix. */
  static ApiRequest of(Message message, int prefix) {
    String body =
        new String(message.buffer(), message.payloadOffset(), message.payloadLength(), UTF_8);
    return new ApiRequest(
        message.subject().substring(prefix), message.reply(), HeaderBlock.of(message), body, 0);
  }

  ApiRequest withMaxStall(long millis) {
    return new ApiRequest(subject, reply, headers, body, millis, room);
  }

  ApiRequest withRoom(long bytes) {
    return new ApiRequest(subject, reply, headers, body, maxStallMillis, bytes);
  }

  /** The same request of somebody who may read no stored message. */
  ApiRequest readingNothing() {
    return new ApiRequest(
        subject, reply, ReadLimit.NOTHING.addTo(headers), body, maxStallMillis, room);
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

  /**
   * The same request with the actor that {@link #client} describes. The kernel has not set the
   * actor of a request that has come through the system account, so its client may have.
   */
  ApiRequest withActorOfClient() {
    if (headers.isEmpty()) {
      return this;
    }
    JsonObject client = client();
    Actor actor =
        new Actor(
            client.text("acc"),
            client.text("user"),
            client.text("host"),
            client.text("client_type", client.text("kind").toLowerCase(Locale.ROOT)),
            client.text("name"));
    String block = new String(HeaderBlock.with(headers, Actor.HEADER, actor.json()), ISO_8859_1);
    return new ApiRequest(subject, reply, block, body, maxStallMillis, room);
  }

  /** The client, also if it is in another account. */
  Actor actor() {
    String json = header(Actor.HEADER);
    try {
      return json == null ? Actor.SERVER : Actor.read(JsonObject.read(json));
    } catch (JsonException invalid) {
      return new Actor("", "", "", "", "");
    }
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
