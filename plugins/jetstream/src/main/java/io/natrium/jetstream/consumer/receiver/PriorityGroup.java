package io.natrium.jetstream.consumer.receiver;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.shared.log.Packed;
import io.natrium.spi.session.Message;
import java.util.function.Supplier;

/**
 * The client that alone gets the messages of a consumer while it keeps asking for them. Where the
 * consumer pins nobody, everybody is let through. Owned by the consumer.
 */
public final class PriorityGroup {

  private static final long NEVER = PullRequest.NEVER;

  private final String consumer;
  private final ConsumerEvents events;
  private final Supplier<String> ids;
  private final AddedHeader added;
  private ConsumerConfig config;
  private String id = "";
  private String group = "";
  private String offered = "";
  private long since;
  private long until = NEVER;

  public PriorityGroup(
      String consumer,
      ConsumerConfig config,
      ConsumerEvents events,
      Supplier<String> ids,
      AddedHeader added) {
    this.config = config;
    this.consumer = consumer;
    this.events = events;
    this.ids = ids;
    this.added = added;
  }

  public void configure(ConsumerConfig changed) {
    config = changed;
  }

  private boolean pins() {
    return config.priorityPolicy() == PriorityPolicy.PINNED_CLIENT;
  }

  /** Id of the client that is pinned, empty for none. */
  public String id() {
    return id;
  }

  /** When it was pinned. */
  public long since() {
    return since;
  }

  /** Whether a new request may wait. One of the pinned client keeps it pinned. */
  boolean renews(PullRequest request, long now) {
    if (id.isEmpty() || request.id.isEmpty()) {
      return true;
    }
    if (request.id.equals(id)) {
      until = now + Timestamp.span(config.priorityTimeout());
      return true;
    }
    return false;
  }

  /** Whether a request that waits comes from a client that is not pinned any more. */
  boolean isOutdated(PullRequest request) {
    return pins() && !request.id.isEmpty() && !request.id.equals(id);
  }

  /** Whether a request gets messages now. */
  boolean admits(PullRequest request) {
    return !pins() || id.isEmpty() || request.id.equals(id);
  }

  /** The message as a client gets it that is pinned or will be by getting it. */
  Message mark(Message message, PullRequest request) {
    if (!pins()) {
      return message;
    }
    offered = id.isEmpty() ? ids.get() : id;
    return added.add(message, "Nats-Pin-Id: " + offered, true);
  }

  /** A request got a message: its client is the pinned one. */
  void served(PullRequest request, long now) {
    if (pins() && id.isEmpty()) {
      id = offered;
      group = request.isPlain ? config.priorityGroups().get(0) : request.group;
      since = now;
      until = now + Timestamp.span(config.priorityTimeout());
      request.id = id;
      events.pinned(consumer, group, id);
    }
  }

  /** The pin, for the next start of the plugin. */
  public byte[] handOver(long now) {
    Packed to = new Packed();
    to.putText(id);
    to.putText(group);
    to.put(now - since);
    return to.toArray();
  }

  /** Goes on with such a pin. Its timeout begins again, because the client could not pull. */
  public void takeOver(byte[] pin, long now) {
    Packed from = new Packed(pin, 0, pin.length);
    id = from.getText();
    group = from.getText();
    since = now - from.get();
    until = now + Timestamp.span(config.priorityTimeout());
  }

  /** Lets go of the pinned client; the next one that gets a message is pinned. */
  public void unpin(String reason) {
    if (!id.isEmpty()) {
      id = "";
      until = NEVER;
      events.unpinned(consumer, group, reason);
    }
  }

  public long due() {
    return until;
  }

  public void onTime(long now) {
    if (now >= until) {
      unpin("timeout");
    }
  }
}
