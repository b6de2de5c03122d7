package io.natrium.jetstream.consumer.receiver;

import io.natrium.jetstream.ingest.Requester;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A request for messages that waits. Owned by its consumer. */
final class PullRequest {

  /** What the records of a replicated consumer say of a request. */
  enum Recording {
    NONE,
    /** It waits, and the next record will say so. */
    BEGUN,
    RECORDED,
    /** It has ended, and the next record will say so. */
    ENDED
  }

  static final long NEVER = Long.MAX_VALUE;

  private static final JsonObject NO_WISHES = new JsonObject(Map.of());

  final byte[] reply;
  final boolean noWait;
  final long heartbeat;
  final long expires;
  final String group;
  final int priority;
  final long minPending;
  final long minAckPending;

  /** Whether it is no JSON object, and so cannot name a priority group. */
  boolean isPlain;

  /** How many messages it still takes. */
  long left;

  /** How many bytes it still takes, 0 for any number. */
  long bytes;

  /** Id of the pinned client, as far as this one knows it. */
  String id;

  /** Whether it got a message. */
  boolean served;

  /** When it gets a heartbeat if nothing else comes. */
  long heartbeatAt;

  Recording recording = Recording.NONE;

  /** Who has sent it through a service import, else null. */
  @Nullable Requester requester;

  /** What its client may read, null for all that the consumer delivers. */
  @Nullable ReadLimit limit;

  /** Whether this server has seen the subscription of the {@link #requester}. */
  boolean isRequesterSeen;

  /** The next in the queue. */
  @Nullable PullRequest next;

  /** A request for some messages without further wishes. */
  private PullRequest(byte[] reply, long batch) {
    this(reply, NO_WISHES, 0);
    left = Math.max(1, batch);
    isPlain = true;
  }

  private PullRequest(byte[] reply, JsonObject wishes, long now) {
    this.reply = reply;
    left = Math.max(1, wishes.number("batch"));
    bytes = Math.max(0, wishes.number("max_bytes"));
    noWait = wishes.flag("no_wait");
    long wait = wishes.number("expires");
    expires = wait == 0 ? NEVER : now + Timestamp.span(wait);
    heartbeat = Timestamp.span(wishes.number("idle_heartbeat"));
    heartbeatAt = heartbeat == 0 ? NEVER : now + heartbeat;
    group = wishes.text("group");
    id = wishes.text("id");
    priority = (int) Math.max(-1, Math.min(10, wishes.number("priority")));
    minPending = wishes.number("min_pending");
    minAckPending = wishes.number("min_ack_pending");
    if (heartbeat > 0 && heartbeat > wait / 2) {
      throw new JsonException("heartbeat value too large");
    }
  }

  /**
   * Reads a request: nothing, a number of messages, or a JSON object.
   *
   * @param reply where its messages go; becomes its own
   * @throws JsonException if it cannot be read
   */
  static PullRequest read(byte[] reply, String body, long now) {
    String text = body.strip();
    if (text.startsWith("{")) {
      return new PullRequest(reply, JsonObject.read(text).withNamesInLowerCase(), now);
    }
    boolean number = text.length() < 10 && text.matches("[+-]?[0-9]+");
    return new PullRequest(reply, number ? Integer.parseInt(text) : 1);
  }

  boolean mayRead(Message message) {
    return limit == null
        || limit.allows(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /** Bytes of heap that it takes, with its record in a replicated stream. */
  long memory() {
    return 256 + 3L * reply.length + group.length() + (limit == null ? 0 : 10L * limit.length());
  }

  /** How long it may wait, as clients are told. */
  static String text(Duration limit) {
    return GoDuration.format(limit);
  }
}
