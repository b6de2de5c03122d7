package io.natrium.jetstream.ingest;

import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Says which publishes must not overtake each other while one of them waits for an archive. A
 * publish waits behind any that holds a key which it awaits. Owner: the shard.
 */
@NullMarked
public final class PublishOrder {

  /** For messages that all keep their order. */
  public static final PublishOrder TOTAL = new PublishOrder().share(Kind.BATCH, "");

  /** Bytes of heap for a key beside its name, with its entries in sets. */
  private static final int KEY_BYTES = 192;

  private enum Kind {
    SUBJECT,
    MESSAGE_ID,
    BATCH,
    /** Any publish of a publisher. */
    PUBLISHER,
    /** A publish of a publisher that depends on other subjects than its own, or removes them. */
    BARRIER
  }

  private record Key(Kind kind, String name) {}

  private final Set<Key> held = new HashSet<>();
  private final Set<Key> awaited = new HashSet<>();

  /** Whether this publish has to wait behind those of another order. */
  public boolean follows(PublishOrder earlier) {
    return awaited.stream().anyMatch(earlier.held::contains);
  }

  /** Also holds up whatever follows another publish. */
  public void include(PublishOrder other) {
    held.addAll(other.held);
  }

  /** Bytes of heap, roughly. */
  public long memory() {
    return held.stream().mapToLong(key -> KEY_BYTES + 2L * key.name().length()).sum();
  }

  void addBatch(String id) {
    share(Kind.BATCH, id);
  }

  /** Adds a message that the publish stores. */
  void addMessage(Message message, PublishHeaders headers, String publisher) {
    share(Kind.SUBJECT, message.subject());
    if (headers.has(PublishHeader.SCHEDULER)) {
      share(Kind.SUBJECT, headers.text(PublishHeader.SCHEDULER));
    }
    if (headers.has(PublishHeader.MSG_ID)) {
      share(Kind.MESSAGE_ID, headers.text(PublishHeader.MSG_ID));
    }
    held.add(new Key(Kind.PUBLISHER, publisher));
    awaited.add(new Key(Kind.BARRIER, publisher));
    if (headers.has(PublishHeader.EXPECTED_LAST_SEQUENCE)
        || headers.has(PublishHeader.EXPECTED_LAST_MSG_ID)
        || headers.has(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT)
        || headers.rollsUpAll()) {
      held.add(new Key(Kind.BARRIER, publisher));
      awaited.add(new Key(Kind.PUBLISHER, publisher));
    }
  }

  /** A publisher is known by its reply subject without the last token. */
  static String publisher(Message publish) {
    String reply = Objects.toString(publish.reply(), "");
    return reply.substring(0, reply.lastIndexOf('.') + 1);
  }

  private PublishOrder share(Kind kind, String name) {
    Key key = new Key(kind, name);
    held.add(key);
    awaited.add(key);
    return this;
  }
}
