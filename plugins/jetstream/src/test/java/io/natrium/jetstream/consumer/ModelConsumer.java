package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.SimpleStream;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a consumer may and must do, in the plainest way: judges each delivery as it is made. */
final class ModelConsumer {

  /** A message that was delivered. */
  static final class Delivery {

    private int count = 1;
    private long until;

    private Delivery(long until) {
      this.until = until;
    }
  }

  final Map<Long, Delivery> pending = new TreeMap<>();
  final TreeSet<Long> givenUp = new TreeSet<>();
  final StoredMessages.Filter filter;
  ConsumerConfig config;
  long next;
  long number;
  private final SimpleStream stream;

  ModelConsumer(SimpleStream stream, ConsumerConfig config, long next) {
    this.stream = stream;
    this.config = config;
    this.next = next;
    filter = stream.filter(config.filters());
  }

  /** Goes on from where a recovered consumer stands. */
  void recover(ConsumerState state, long now) {
    pending.clear();
    givenUp.clear();
    next = state.next();
    number = state.deliveredNumber();
    PendingMessages found = state.pending();
    for (int slot = 0; slot < found.slots(); slot++) {
      if (!found.isHole(slot)) {
        Delivery delivery = new Delivery(found.time(slot) + ackWait(0));
        delivery.count = found.deliveries(slot);
        pending.put(found.sequence(slot), delivery);
      }
    }
    for (int i = 0; i < state.givenUp().size(); i++) {
      givenUp.add(state.givenUp().get(i));
    }
  }

  private boolean expectsAcks() {
    return config.ackPolicy() != AckPolicy.NONE;
  }

  private long ackWait(long now) {
    return now + config.ackWait().toNanos();
  }

  boolean isReady(long sequence, long now) {
    return pending.get(sequence).until <= now;
  }

  private boolean isFull() {
    return expectsAcks() && pending.size() >= config.maxAckPending();
  }

  /** The next message for the first time, 0 for none. */
  long upcoming() {
    return stream.next(next, filter);
  }

  /** Judges a delivery by the numbers of its reply subject. */
  void delivered(long[] numbers, long now) {
    long sequence = numbers[1];
    assertTrue(stream.contains(sequence), "delivers what is there");
    assertEquals(++number, numbers[2], "counts deliveries");
    pending.keySet().removeIf(each -> !stream.contains(each));
    if (numbers[0] == 1) {
      assertEquals(upcoming(), sequence, "delivers in order");
      assertFalse(isFull(), "keeps to max_ack_pending");
      for (long each : pending.keySet()) {
        assertFalse(isReady(each, now), "redelivers first: " + each);
      }
      next = sequence + 1;
      if (expectsAcks()) {
        pending.put(sequence, new Delivery(ackWait(now)));
      }
    } else {
      Delivery delivery = pending.get(sequence);
      assertTrue(delivery != null && delivery.until <= now, "redelivers what is due: " + sequence);
      assertEquals(++delivery.count, numbers[0], "counts redeliveries");
      assertTrue(config.maxDeliver() < 0 || delivery.count <= config.maxDeliver());
      delivery.until = ackWait(now);
    }
    assertEquals(stream.countAll(next, filter), numbers[4], "says how many are left");
  }

  void givenUp(long sequence, long now) {
    Delivery delivery = pending.remove(sequence);
    assertTrue(delivery != null && delivery.until <= now, "gives up when time is over");
    assertEquals(config.maxDeliver(), delivery.count);
    givenUp.add(sequence);
  }

  void acknowledged(long sequence) {
    if (config.ackPolicy() == AckPolicy.ALL) {
      pending.keySet().removeIf(each -> each <= sequence);
      givenUp.removeIf(each -> each <= sequence);
    } else {
      pending.remove(sequence);
      givenUp.remove(sequence);
    }
  }

  void postponed(long sequence, long until) {
    if (pending.containsKey(sequence)) {
      pending.get(sequence).until = until;
    }
  }

  boolean needs(long sequence) {
    return sequence >= next || pending.containsKey(sequence) || givenUp.contains(sequence);
  }

  /** Judges that nothing was left undone while somebody waits for messages. */
  void rested(Consumer consumer, long now) {
    pending.keySet().removeIf(each -> !stream.contains(each));
    assertEquals(pending.keySet().toString(), consumer.state().pending().toString());
    assertEquals(number, consumer.state().deliveredNumber());
    follow(consumer.state().next());
    if (consumer.requests().size() > 0 && now >= consumer.pausedUntil()) {
      for (long each : pending.keySet()) {
        assertFalse(isReady(each, now), "was to be redelivered: " + each);
      }
      assertTrue(isFull() || upcoming() == 0, "was to be delivered: " + upcoming());
    }
  }

  /** Goes on with a consumer that went past messages that are gone or not for it. */
  private void follow(long position) {
    if (position > next) {
      long upcoming = upcoming();
      assertTrue(upcoming == 0 || upcoming >= position, "skips " + upcoming);
      next = position;
    }
  }
}
