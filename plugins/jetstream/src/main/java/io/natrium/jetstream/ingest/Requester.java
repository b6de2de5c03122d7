package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Who has sent a message through a service import. The import replaces the reply subject, and names
 * the original one in {@code Nats-Request-Info} for fast batches and pull requests. Immutable.
 */
public final class Requester {

  private static final byte[] IMPORTED = "_R_.".getBytes(US_ASCII);

  private final String account;
  private final byte[] reply;

  private Requester(String account, byte[] reply) {
    this.account = account;
    this.reply = reply;
  }

  /** Null unless an import has replaced the reply subject of the message and named it. */
  public static Requester of(Message message) {
    int from = message.replyOffset();
    if (message.headerLength() == 0
        || message.replyLength() <= IMPORTED.length
        || !Arrays.equals(
            message.buffer(), from, from + IMPORTED.length, IMPORTED, 0, IMPORTED.length)) {
      return null;
    }
    String info = HeaderBlock.value(HeaderBlock.of(message), "Nats-Request-Info");
    if (info == null || !info.contains("\"reply\"")) {
      return null;
    }
    try {
      JsonObject fields = JsonObject.read(info);
      String reply = fields.text("reply");
      return reply.isEmpty() ? null : new Requester(fields.text("acc"), reply.getBytes(UTF_8));
    } catch (JsonException notFromAServer) {
      return null;
    }
  }

  public String account() {
    return account;
  }

  /** The reply subject in that account. Not to be changed. */
  public byte[] reply() {
    return reply;
  }
}
