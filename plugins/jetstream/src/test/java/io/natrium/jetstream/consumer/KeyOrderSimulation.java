package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.delivery.KeyOrder;
import io.natrium.jetstream.consumer.delivery.SimpleStream;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.consumer.protocol.ConsumerAddress;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.receiver.CopyAnswers;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ConsumerSchedule;
import io.natrium.jetstream.consumer.running.ConsumerTraffic;
import io.natrium.jetstream.consumer.running.RecoveredConsumers;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.time.TestTime;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** One run of random operations on a consumer that keeps the order of keys. */
final class KeyOrderSimulation implements Outlet, ConsumerEvents {

  private static final long STEP = 10_000_000;
  private static final String[] SUBJECTS = {"a.1", "a.1", "a.2", "a.3", "b.1", "b.2", "b"};
  private static final String[] FILTERS = {"", "", "a.*", "*.1"};
  private static final String[] KEYS = {"subject", "token:2", "header:Key"};

  private final Random random;
  private final Retention retention;
  private final SimpleStream stream = new SimpleStream();
  private final List<String> replies = new ArrayList<>();

  /** By reply subject, when its consumer was created. */
  private final Map<String, Long> senders = new HashMap<>();

  private final StringBuilder history = new StringBuilder();
  private final Record record = new Record();

  /** The last sequence that a client has had of each key. A crash does not make clients forget. */
  private final Map<String, Long> seen = new HashMap<>();

  private SimulatedLog log = new SimulatedLog();
  private KeyOrderModel model;
  private KeyOrderModel stored;
  private StreamConsumers consumers;
  private ConsumerSchedule schedule;
  private ConsumerLog writer;
  private ConsumerTraffic traffic;
  private long now = Fixture.START;
  final TestTime clock = new TestTime(() -> now);
  private boolean hasChangedFilter;
  private boolean isDiskFull;
  private int overtakes;

  KeyOrderSimulation(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    retention = Retention.values()[(int) (seed % 3)];
    stream.settled = this::onSettled;
    stream.resolution = SimpleStream.TIME_RESOLUTION;
    stream.isCold = () -> seed % 2 == 0 && random.nextInt(4) == 0;
    stream.stepsPerMiss = WorkMeter.ROUND / 8;
  }

  String history() {
    return history.toString();
  }

  /** Returns how many deliveries have passed a message that was held. */
  int run(int steps) {
    start(new RecoveredConsumers());
    ConsumerConfig config =
        ConsumerConfig.builder()
            .name("C")
            .durableName("C")
            .ackPolicy(AckPolicy.EXPLICIT)
            .ackWait(Duration.ofMillis(500))
            .maxAckPending(random.nextInt(4) == 0 ? 2 : 1000)
            .maxDeliver(random.nextInt(3) == 0 ? 2 : -1)
            .maxWaiting(512)
            .filterSubject(any(FILTERS))
            .metadata(order())
            .build();
    note(config.filterSubject(), config.metadata(), config.maxAckPending(), config.maxDeliver());
    model = new KeyOrderModel(stream, config);
    new ConsumerAdmin(consumers)
        .create(config, AccountConsumers.Action.CREATE, 0, new StartSearches(), now);
    store();
    for (int i = 0; i < steps; i++) {
      step(random.nextInt(100));
      rest();
    }
    return overtakes;
  }

  private String any(String[] all) {
    return all[random.nextInt(all.length)];
  }

  private Map<String, String> order() {
    String lookAhead = random.nextBoolean() ? "100" : "" + (1 + random.nextInt(4));
    return random.nextInt(6) == 0
        ? Map.of()
        : Map.of("natrium.order_by", any(KEYS), "natrium.look_ahead", lookAhead);
  }

  private void start(RecoveredConsumers found) {
    schedule = new ConsumerSchedule();
    writer = new ConsumerLog(log);
    writer.begin(found.written());
    ConsumerIndex index = new ConsumerIndex(stream);
    RetentionCheck kept = new RetentionCheck(stream, index, schedule, retention);
    ConsumerContext context =
        new ConsumerContext(
            "S",
            stream,
            this,
            kept::settled,
            this,
            () -> "id",
            () -> "$JS.ACK.",
            () -> "$JS.FC.",
            "",
            1 << 20,
            new Record(),
            new AddedHeader(new ScratchBuffer()),
            new HeapBudget(MemoryBudget.of(64 << 20)),
            clock,
            new CopyAnswers());
    StreamConfig config =
        StreamConfig.builder().name("S").subjects(List.of(">")).retention(retention).build();
    consumers =
        new StreamConsumers(
            new ConsumerHost(config, 7, context, schedule, writer), index, kept, () -> {});
    traffic = new ConsumerTraffic(consumers, this, new ConsumerAddress());
  }

  private Consumer consumer() {
    return consumers.all().iterator().next().consumer();
  }

  /** No duration may notice it. */
  private void stepClock() {
    clock.offset = TimeUnit.HOURS.toNanos(random.nextInt(-5, 6));
    note("the clock is ahead by ", clock.offset);
    for (ScheduledConsumer each : List.copyOf(consumers.all())) {
      new ConsumerAdmin(consumers).pause(each.name(), Optional.empty(), now);
      schedule.wake(each);
    }
    schedule.run(now);
    model.follow(consumer().state().pending(), now);
    store();
  }

  private void step(int what) {
    if (random.nextInt(50) == 0) {
      stepClock();
    }

    if (what < 22) {
      publish();
    } else if (what < 40) {
      String body = "{\"batch\":" + (1 + random.nextInt(8)) + ",\"no_wait\":" + (what < 27) + '}';
      note("pull", body);
      traffic.request(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "in", null, bytes(body)), now);
    } else if (what < 74) {
      answer();
    } else if (what < 81) {
      now += STEP * (random.nextInt(4) == 0 ? 120 : 1 + random.nextInt(20));
      note("time", (now - Fixture.START) / STEP);
    } else if (what < 85) {
      remove();
    } else if (what < 86) {
      purge();
    } else if (what < 89) {
      update();
    } else if (what < 90) {
      note("pause");
      new ConsumerAdmin(consumers)
          .pause("C", Optional.of(Instant.ofEpochSecond(0, clock.date() + 30 * STEP)), now);
      store();
    } else if (what < 92) {
      store();
    } else if (what < 93) {
      note("disk full");
      writer.flush(now);
      log.open.clear();
      writer.onRejected(consumers.all(), new IOException("disk full"));
      isDiskFull = true;
    } else if (what < 94) {
      store();
      note("checkpoint");
      log.checkpoint(() -> writer.checkpoint(consumers.all(), now));
    } else if (what < 95) {
      reset();
    } else if (what < 96) {
      restore();
    } else {
      crash();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void note(Object... what) {
    for (Object each : what) {
      history.append(each).append(' ');
    }
    history.append('\n');
  }

  /** Lets the consumer run. A record that it waits for is mostly stored, but not always. */
  private void rest() {
    boolean isSlow = random.nextInt(4) == 0;
    do {
      while (schedule.run(now) || stream.endLoad()) {
        continue;
      }
      model.follow(consumer().state().pending(), now);
      if (hasChangedFilter || consumer().dispatcher().order() == null) {
        consumers.info("C", now); // only an order is told of each removal, and only in its filter
      }
      while (schedule.run(now) || stream.endLoad()) {
        continue;
      }
      model.follow(consumer().state().pending(), now);
    } while (!isSlow && writer.due() == 0 && store());
    KeyOrder order = consumer().dispatcher().order();
    isDiskFull = isDiskFull && order != null && order.obstacle().contains("cannot be stored");
    boolean isAsked = consumer().requests().size() > 0 && now >= consumer().pausedUntil();
    if (isAsked && !isSlow && !isDiskFull) {
      model.rested(now);
    }
    if (random.nextInt(3) == 0) {
      model.judge(consumers.info("C", now));
    }
    for (long each : stream.messages.keySet()) {
      assertTrue(retention != Retention.INTEREST || model.needs(each), "was to go: " + each);
    }
  }

  private void onSettled(long sequence) {
    if (stream.contains(sequence)) {
      assertFalse(model.needs(sequence), "still needed: " + sequence);
      gone(sequence);
    }
  }

  private void gone(long sequence) {
    note("gone", sequence);
    Record message = new Record();
    stream.read(sequence, message);
    stream.messages.remove(sequence);
    consumers.onRemoved(message);
  }

  private void publish() {
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      int key = random.nextInt(4);
      byte[] headers = key == 0 ? null : HeaderBlock.with("", key == 1 ? "key" : "Key", "k" + key);
      long sequence = stream.store(Message.of(any(SUBJECTS), null, headers, bytes("x")), now);
      stream.read(sequence, record);
      if (retention == Retention.INTEREST && !consumers.wants(record)) {
        stream.messages.remove(sequence);
      } else {
        note("publish", sequence, record.message().subject(), key);
        consumers.onStored(record);
      }
    }
  }

  private void answer() {
    if (replies.isEmpty()) {
      return;
    }
    String reply = replies.get(replies.size() - 1 - random.nextInt(Math.min(8, replies.size())));
    long sequence = Long.parseLong(reply.split("\\.")[5]);
    String body = any(new String[] {"+ACK", "+ACK", "+ACK", "+TERM", "-NAK", "-NAK 200ms", "+WPI"});
    // A restored consumer is another one, and inherits only what was in flight.
    boolean isOwn = senders.get(reply) == consumer().created();
    switch (isOwn || sequence <= consumer().state().lastInherited() ? body : "") {
      case "" -> note("of a former consumer");
      case "-NAK" -> model.refused(sequence);
      case "-NAK 200ms" -> model.postponed(sequence, now + 20 * STEP);
      case "+WPI" -> model.postponed(sequence, now + 50 * STEP);
      default -> model.acknowledged(sequence);
    }
    note(body, sequence);
    traffic.acknowledge(Message.of(reply, null, null, bytes(body)), now);
  }

  private void remove() {
    if (!stream.messages.isEmpty()) {
      List<Long> all = List.copyOf(stream.messages.keySet());
      gone(all.get(random.nextInt(all.size())));
    }
  }

  private void purge() {
    String subject = any(SUBJECTS);
    long before = random.nextBoolean() ? 0 : random.nextLong(stream.last + 2);
    note("purge", subject, before);
    stream.messages.headMap(before).clear();
    stream.messages.values().removeIf(each -> each.message().subject().equals(subject));
    consumers.onPurged();
  }

  private void update() {
    ConsumerConfig.Builder changed = consumer().config().toBuilder();
    if (random.nextInt(3) == 0) {
      changed.filterSubject(any(FILTERS));
      hasChangedFilter = true;
    } else {
      changed.metadata(order());
    }
    ConsumerConfig config = changed.build();
    note("update", config.filterSubject(), config.metadata());
    seen.clear();
    model.configure(config, consumer().state().next());
    new ConsumerAdmin(consumers)
        .create(config, AccountConsumers.Action.UPDATE, 0, new StartSearches(), now);
    store();
  }

  private void reset() {
    note("reset");
    seen.clear();
    model = new KeyOrderModel(stream, model.config);
    new ConsumerAdmin(consumers).reset("C", stream.firstSequence(), new StartSearches(), now);
    store();
  }

  private boolean store() {
    note("store");
    writer.flush(now);
    stored = model.stored();
    log.store().forEach(each -> writer.onApplied(each.sequence()));
    return true;
  }

  /** Loses the steps that are not stored. */
  private void crash() {
    note("crash");
    log.open.clear();
    RecoveredConsumers found = new RecoveredConsumers();
    log.stored.forEach(found::take);
    model = stored.stored();
    start(found);
    found.give(consumers, now);
  }

  /** Goes on from a backup. */
  private void restore() {
    note("restore");
    List<ConsumerSnapshot> snapshots = consumers.snapshots();
    model = model.stored();
    log = new SimulatedLog();
    start(new RecoveredConsumers());
    new ConsumerAdmin(consumers).adopt(snapshots, now);
    if (!model.config.metadata().containsKey("natrium.order_by")) {
      model.restored(consumer().state().next());
    }
    store();
    assertEquals(model.number, consumer().state().deliveredNumber());
  }

  @Override
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    if (replyLength > 0) {
      String subject = new String(reply, 0, replyLength, UTF_8);
      note("->", subject);
      replies.add(subject);
      senders.put(subject, consumer().created());
      long[] numbers = new Inboxes.Got("", subject, "", "").numbers();
      PendingMessages pending = consumer().state().pending();
      model.follow(pending, now);
      model.delivered(numbers, now);
      Long last = seen.put(model.key(numbers[1]), numbers[1]);
      assertTrue(last == null || last <= numbers[1], "its key was at " + last);
      overtakes += pending.held() > (pending.holds(numbers[1]) ? 1 : 0) ? 1 : 0;
    }
    return true;
  }

  @Override
  public boolean publish(String toStream, Message message) {
    return false; // the consumer names no stream for dead letters
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return true;
  }

  @Override
  public void givenUp(String consumer, long sequence, int count) {
    note("gives up", sequence);
    if (stream.contains(sequence)) {
      model.givenUp(sequence, now);
    }
  }
}
