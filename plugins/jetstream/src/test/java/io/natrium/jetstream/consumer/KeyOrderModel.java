package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.delivery.SimpleStream;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a consumer that keeps the order of keys may and must do. It has no cursor and no queues. */
final class KeyOrderModel {

  /**
   * A message that a client has.
   *
   * @param number of its first delivery
   * @param isRefused whether a client has asked for it again; a crash forgets that
   */
  record Delivery(long number, int count, long until, boolean isRefused) {
    boolean isDue(long now) {
      return isRefused || until <= now;
    }
  }

  /** Messages that the consumer is done with, or has passed under another filter. */
  final Set<Long> done = new HashSet<>();

  private final TreeSet<Long> acknowledged = new TreeSet<>();
  final Set<Long> givenUp = new HashSet<>();
  final TreeMap<Long, Delivery> inFlight = new TreeMap<>();

  /** The counts of deliveries that were taken back, because they had overtaken their key. */
  private final Map<Long, Integer> takenBack = new TreeMap<>();

  private final SimpleStream stream;
  ConsumerConfig config;
  long number;

  KeyOrderModel(SimpleStream stream, ConsumerConfig config) {
    this.stream = stream;
    this.config = config;
  }

  /** What a restart finds if everything is stored now. */
  KeyOrderModel stored() {
    KeyOrderModel copy = new KeyOrderModel(stream, config);
    copy.done.addAll(done);
    copy.givenUp.addAll(givenUp);
    copy.takenBack.putAll(takenBack);
    copy.acknowledged.addAll(acknowledged);
    copy.number = number;
    inFlight.forEach(
        (sequence, it) ->
            copy.inFlight.put(sequence, new Delivery(it.number(), it.count(), it.until(), false)));
    return copy;
  }

  /** The key of a message; its sequence if the consumer keeps no order. */
  String key(long sequence) {
    Message message = stream.messages.get(sequence).message();
    String[] tokens = message.subject().split("\\.");
    return switch (config.metadata().getOrDefault("natrium.order_by", "")) {
      case "subject" -> message.subject();
      case "token:2" -> tokens.length < 2 ? "" : tokens[1];
      case "header:Key" -> String.valueOf(HeaderBlock.value(HeaderBlock.of(message), "Key"));
      default -> "#" + sequence;
    };
  }

  boolean matches(long sequence) {
    Record record = new Record();
    return stream.describe(sequence, record) == Lookup.FOUND
        && stream.filter(config.filters()).matches(record);
  }

  private List<Long> undelivered() {
    return stream.messages.keySet().stream()
        .filter(each -> matches(each) || takenBack.containsKey(each))
        .filter(each -> !done.contains(each) && !inFlight.containsKey(each))
        .toList();
  }

  private TreeSet<Long> unsettled() {
    inFlight.keySet().retainAll(stream.messages.keySet());
    TreeSet<Long> all = new TreeSet<>(undelivered());
    all.addAll(inFlight.keySet());
    return all;
  }

  private boolean isBlocked(long sequence) {
    return unsettled().headSet(sequence).stream().anyMatch(each -> key(each).equals(key(sequence)));
  }

  /** Follows the consumer where it may choose the moment: taking back an overdue delivery. */
  void follow(PendingMessages pending, long now) {
    for (long each : takenBack.keySet()) {
      if (!matches(each) && pending.find(each) < 0) {
        done.add(each); // held again, it is dropped like others that the filter has left
      }
    }
    for (long each : List.copyOf(inFlight.keySet())) {
      if (stream.contains(each) && pending.holds(each)) {
        Delivery delivery = inFlight.remove(each);
        assertTrue(delivery.isDue(now), "takes back only what is due: " + each);
        takenBack.put(each, delivery.count());
      }
    }
  }

  /** Judges a delivery by the numbers of its reply subject. */
  void delivered(long[] numbers, long now) {
    long sequence = numbers[1];
    assertTrue(unsettled().contains(sequence), "delivers what is unsettled: " + sequence);
    assertFalse(isBlocked(sequence), "delivers only the first of a key: " + sequence);
    assertEquals(++number, numbers[2], "counts deliveries");
    Delivery former = inFlight.get(sequence);
    int count = former == null ? takenBack.getOrDefault(sequence, 1) : former.count() + 1;
    assertEquals(count, numbers[0], "counts the deliveries of a message");
    if (former == null) {
      assertTrue(inFlight.size() < config.maxAckPending(), "keeps to max_ack_pending");
    } else {
      assertTrue(former.isDue(now), "redelivers what is due: " + sequence);
    }
    long first = former == null ? number : former.number();
    inFlight.put(sequence, new Delivery(first, count, now + config.ackWait().toNanos(), false));
    assertEquals(undelivered().size(), numbers[4], "says how many are left");
  }

  void acknowledged(long sequence) {
    givenUp.remove(sequence);
    if (inFlight.remove(sequence) != null) {
      acknowledged.add(sequence);
      done.add(sequence);
    }
  }

  void postponed(long sequence, long until) {
    inFlight.computeIfPresent(
        sequence, (any, it) -> new Delivery(it.number(), it.count(), until, false));
  }

  void refused(long sequence) {
    inFlight.computeIfPresent(
        sequence, (any, it) -> new Delivery(it.number(), it.count(), it.until(), true));
  }

  void givenUp(long sequence, long now) {
    Delivery delivery = inFlight.remove(sequence);
    assertTrue(delivery.isDue(now) && delivery.count() >= config.maxDeliver());
    done.add(sequence);
    givenUp.add(sequence);
  }

  /** Takes an update, made when the consumer had looked at the messages before a sequence. */
  void configure(ConsumerConfig changed, long next) {
    List<Long> wanted = undelivered();
    boolean keepsFilter = changed.filterSubject().equals(config.filterSubject());
    config = changed;
    if (keepsFilter) {
      return;
    }
    for (long each : stream.messages.headMap(next).keySet()) {
      if (!inFlight.containsKey(each) && !(wanted.contains(each) && matches(each))) {
        done.add(each);
      }
    }
  }

  /** Without an order, a backup does not say what was passed over behind the last delivery. */
  void restored(long next) {
    done.removeIf(each -> each >= next && !acknowledged.contains(each) && !givenUp.contains(each));
  }

  /** Whether retention has to keep a message. */
  boolean needs(long sequence) {
    return matches(sequence) && (!done.contains(sequence) || givenUp.contains(sequence));
  }

  void judge(ConsumerInfo info) {
    TreeSet<Long> unsettled = unsettled();
    assertEquals(undelivered().size(), info.pending(), "num_pending");
    assertEquals(inFlight.size(), info.ackPending(), "num_ack_pending");
    assertEquals(number, info.delivered().consumerSeq());
    long floor = info.ackFloor().streamSeq();
    assertTrue(unsettled.isEmpty() || floor < unsettled.first(), "the floor is too high: " + floor);
    for (Delivery each : inFlight.values()) {
      assertTrue(info.ackFloor().consumerSeq() < each.number(), "the floor's number is too high");
    }
    if (config.maxDeliver() < 0 && !unsettled.isEmpty()) {
      // The floor may lag over messages that the consumer never had, but not over one that it had.
      assertTrue(acknowledgedBelow(unsettled.first()) <= floor, "the floor is too low: " + floor);
    }
  }

  private long acknowledgedBelow(long sequence) {
    Long found = acknowledged.lower(sequence);
    return found == null ? 0 : found;
  }

  /** Judges that nothing was left undone while somebody waits for messages. */
  void rested(long now) {
    unsettled();
    inFlight.forEach(
        (each, it) -> assertFalse(it.isDue(now), "was to be delivered again: " + each));
    int lookAhead = Integer.parseInt(config.metadata().getOrDefault("natrium.look_ahead", "10000"));
    if (inFlight.size() < config.maxAckPending()) {
      undelivered().stream()
          .limit(lookAhead + 1)
          .forEach(each -> assertTrue(isBlocked(each), "was to be delivered: " + each));
    }
  }
}
