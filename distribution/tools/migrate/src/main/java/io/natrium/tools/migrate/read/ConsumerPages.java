package io.natrium.tools.migrate.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads through an ephemeral consumer, which may run at any replica. Only for limits retention,
 * where a consumer neither removes nor holds a message. Owner: one thread.
 */
final class ConsumerPages implements Pages {
  private static final Duration INACTIVE = Duration.ofSeconds(10);

  private final JetStream origin;
  private final String stream;
  private final boolean isHeadersOnly;
  private final StoredPlace place = new StoredPlace();

  /** Null unless there is a consumer, and then one pull is in flight. */
  private @Nullable Inbox inbox;

  private String name = "";
  private long maxBatch;
  private long delivered;
  private long messagesLeft;
  private long bytesLeft;

  ConsumerPages(JetStream origin, String stream, boolean isHeadersOnly) {
    this.origin = origin;
    this.stream = stream;
    this.isHeadersOnly = isHeadersOnly;
  }

  @Override
  public Page after(long sequence, int maxMessages, int maxBytes) {
    Inbox from = inbox;
    if (from == null) {
      from = create(sequence + 1);
      pull(from, maxMessages, maxBytes);
    }
    List<StoredMessage> page = new ArrayList<>();
    boolean isLast = false;
    while (messagesLeft > 0 && bytesLeft > 0) {
      Reply reply = from.take(ANSWER_TIME, this::readPlace);
      if (!reply.replyTo().isEmpty()) {
        page.add(read(reply));
        messagesLeft--;
        bytesLeft -= reply.size();
      } else if (!reply.status().contains("Batch Completed")) { // which is about the pull before
        isLast = reply.status().startsWith("404") || reply.status().startsWith("408");
        break;
      }
    }
    pull(from, maxMessages, maxBytes);
    return new Page(page, isLast);
  }

  private Inbox create(long first) {
    name = ConsumerInfo.READER + UUID.randomUUID().toString().substring(0, 8);
    delivered = 0;
    Inbox created = origin.client().deliveries();
    inbox = created;
    Map<String, Object> config =
        Map.of(
            "name",
            name,
            "deliver_policy",
            "by_start_sequence",
            "opt_start_seq",
            first,
            "ack_policy",
            "none",
            "mem_storage",
            true,
            "num_replicas",
            1,
            "headers_only",
            isHeadersOnly,
            "inactive_threshold",
            INACTIVE.toNanos());
    JsonObject info =
        origin.attempt(
            "CONSUMER.CREATE." + stream + '.' + name,
            Map.of("stream_name", stream, "config", config),
            ANSWER_TIME);
    maxBatch = info.object("config").number("max_batch", MAX_MESSAGES);
    return created;
  }

  private void pull(Inbox from, int maxMessages, int maxBytes) {
    messagesLeft = Math.min(maxMessages, maxBatch);
    bytesLeft = (long) maxBytes + from.maxPayload();
    from.send(
        origin.subject("CONSUMER.MSG.NEXT." + stream + '.' + name),
        0,
        Json.text(Map.of("batch", messagesLeft, "max_bytes", bytesLeft, "no_wait", true)));
  }

  private boolean readPlace(Reply reply) {
    byte[] subject = reply.replyTo().getBytes(ISO_8859_1);
    return place.read(subject, 0, subject.length);
  }

  /** The delivery whose place was read last. */
  private StoredMessage read(Reply reply) {
    if (place.number() != ++delivered) {
      throw new UnavailableException("a message of " + stream + " was lost on its way");
    }
    return new StoredMessage(
        place.sequence(),
        place.nanos(),
        reply.subject().getBytes(ISO_8859_1),
        reply.content(),
        reply.headerLength());
  }

  /** Does not wait, since a consumer that stays behind expires. */
  @Override
  public void release() {
    if (inbox != null) {
      inbox.send(origin.subject("CONSUMER.DELETE." + stream + '.' + name), 0, "");
      inbox.close();
      inbox = null;
    }
  }
}
