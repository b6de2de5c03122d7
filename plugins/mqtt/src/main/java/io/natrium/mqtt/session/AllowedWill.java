package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PeerRights;
import io.natrium.spi.session.SenderHeaders;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A will that its client may publish. Immutable.
 *
 * @param mapped its subject after the mappings of the account
 * @param delay seconds that it waits while the session lasts
 * @param id the same for each attempt to publish it, so that streams store it once
 * @param isRecovered whether it comes from a record, which proves no permission
 */
public record AllowedWill(
    Message message, String mapped, String user, long delay, long id, boolean isRecovered) {

  private static final int ALWAYS_STORED = 16 << 10;

  /** Checks a will; empty if the client may not publish it. Thread: the client's loop. */
  public static Optional<AllowedWill> of(Message will, long delay, long id, PeerRights rights) {
    String mapped = rights.mapped(will.subject());
    byte[] subject = mapped.getBytes(UTF_8);
    boolean allowed =
        !will.subject().startsWith("$MQTT.")
            && rights.mayPublish(subject, 0, subject.length)
            && will.headerLength() + will.payloadLength() <= rights.maxPayload();
    // Its record must not vouch for a sender that it named before verified_sender was on.
    Message verified = rights.verified(SenderHeaders.without(will));
    return allowed
        ? Optional.of(
            new AllowedWill(
                verified,
                mapped,
                rights.user(),
                fitsRecord(verified, rights) ? delay : 0,
                id,
                false))
        : Optional.empty();
  }

  /**
   * A record is read in Base64 twice over, and a link may end over a message above the max payload.
   */
  public static boolean fitsRecord(Message will, PeerRights rights) {
    return will.buffer().length <= Math.max(ALWAYS_STORED, rights.maxPayload() / 2);
  }

  /** Bytes of its message. */
  public int size() {
    return message.buffer().length;
  }

  private boolean isReserved() {
    return message.subject().startsWith("$MQTT.");
  }

  static Optional<AllowedWill> read(JsonObject fields, String user) {
    Base64.Decoder base64 = Base64.getDecoder();
    try {
      Message message =
          Message.of(
              fields.text("subject"),
              null,
              base64.decode(fields.text("headers")),
              base64.decode(fields.text("payload")));
      return Optional.of(
              new AllowedWill(
                  SenderHeaders.without(message),
                  fields.text("mapped"),
                  user,
                  fields.number("delay"),
                  fields.number("id", ThreadLocalRandom.current().nextLong()),
                  true))
          .filter(will -> !will.isReserved());
    } catch (IllegalArgumentException damaged) {
      throw new JsonException("its will is damaged: " + damaged.getMessage());
    }
  }

  /**
   * Adds its sender to the headers of its record. A client with all permissions can write a record,
   * but not these headers.
   */
  Headers vouchedIn(Headers record) {
    return withSender(record, Headers.of(message));
  }

  /** The same with the sender that the headers of its record vouch for. */
  AllowedWill vouchedBy(Message record) {
    Headers headers = withSender(Headers.of(message), Headers.of(record));
    return new AllowedWill(headers.applyTo(message), mapped, user, delay, id, isRecovered);
  }

  private static Headers withSender(Headers headers, Headers from) {
    Headers all = headers;
    for (String name : List.of(SenderHeaders.USER, SenderHeaders.ACCOUNT)) {
      Optional<String> value = from.first(name).flatMap(text -> text.lines().findFirst());
      all = value.isPresent() ? all.with(name, value.get()) : all;
    }
    return all;
  }

  void write(JsonOut out) {
    Base64.Encoder base64 = Base64.getEncoder();
    out.beginObject().name("subject").value(message.subject()).name("mapped").value(mapped);
    out.name("headers").value(base64.encodeToString(HeaderBlock.of(message).getBytes(ISO_8859_1)));
    out.name("payload").value(base64.encodeToString(message.payload()));
    out.name("id").value(id).optional("delay", delay).endObject();
  }
}
