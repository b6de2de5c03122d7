package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PeerRights;
import java.util.Base64;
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
    return allowed
        ? Optional.of(
            new AllowedWill(
                will, mapped, rights.user(), fitsRecord(will, rights) ? delay : 0, id, false))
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
                  message,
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

  void write(JsonOut out) {
    Base64.Encoder base64 = Base64.getEncoder();
    out.beginObject().name("subject").value(message.subject()).name("mapped").value(mapped);
    out.name("headers").value(base64.encodeToString(message.headers()));
    out.name("payload").value(base64.encodeToString(message.payload()));
    out.name("id").value(id).optional("delay", delay).endObject();
  }
}
