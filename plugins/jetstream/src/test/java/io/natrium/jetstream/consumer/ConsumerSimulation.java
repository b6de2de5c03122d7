package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.delivery.SimpleStream;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.consumer.protocol.ConsumerAddress;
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
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.time.TestTime;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** One run of random operations on the consumers of a stream. */
final class ConsumerSimulation implements Outlet, ConsumerEvents {

  private static final long STEP = 10_000_000;
  private static final String[] SUBJECTS = {"a.1", "a.2", "b.1", "b.2"};
  private static final String[] FILTERS = {"", "a.*", "b.>", "a.1"};

  private final Random random;
  private final Retention retention;
  private final SimpleStream stream = new SimpleStream();
  private final SimulatedLog log = new SimulatedLog();
  private final Map<String, ModelConsumer> models = new TreeMap<>();
  private final List<String> replies = new ArrayList<>();

  /** By reply subject, when its consumer was created. It means nothing to a later one. */
  private final Map<String, Long> senders = new HashMap<>();

  private final Set<String> inboxes = new HashSet<>();
  private final Map<String, String> stored = new TreeMap<>();
  private final StringBuilder history;
  private final Record record = new Record();
  private StreamConsumers consumers;
  private ConsumerSchedule schedule;
  private ConsumerLog writer;
  private ConsumerTraffic traffic;
  private long now = Fixture.START;
  final TestTime clock = new TestTime(() -> now);
  private long deliveries;
  private int ids;
  private int confirmed;
  private int asked;

  /**
   * Begins a run.
   *
   * @param history is told what happens, null for nobody
   */
  ConsumerSimulation(long seed, Retention retention, StringBuilder history) {
    this.history = history;
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.retention = retention;
    stream.settled = this::onSettled;
    stream.isCold = () -> seed % 2 == 0 && random.nextInt(4) == 0;
    start(new RecoveredConsumers());
  }

  long deliveries() {
    return deliveries;
  }

  private void start(RecoveredConsumers found) {
    schedule = new ConsumerSchedule();
    writer = new ConsumerLog(log);
    writer.begin(found.written());
    stream.stepsPerMiss = WorkMeter.ROUND / 8; // so that searches take several turns
    ConsumerIndex index = new ConsumerIndex(stream);
    RetentionCheck kept = new RetentionCheck(stream, index, schedule, retention);
    ConsumerContext context =
        new ConsumerContext(
            "S",
            stream,
            this,
            kept::settled,
            this,
            () -> "id" + ++ids,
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
    found.give(consumers, now);
  }

  void run(int steps) {
    create();
    for (int i = 0; i < steps; i++) {
      step(random.nextInt(100));
      settle();
    }
  }

  /** No duration may notice it. */
  private void stepClock() {
    clock.offset = TimeUnit.HOURS.toNanos(random.nextInt(-5, 6));
    note("the clock is ahead by ", clock.offset);
    for (ScheduledConsumer each : List.copyOf(consumers.all())) {
      new ConsumerAdmin(consumers).pause(each.name(), Optional.empty(), now);
      schedule.wake(each);
    }
    settle();
    store();
  }

  private void step(int what) {
    if (random.nextInt(50) == 0) {
      stepClock();
    }

    if (what < 30) {
      publish();
    } else if (what < 50) {
      pull();
    } else if (what < 72) {
      answer();
    } else if (what < 82) {
      long steps = random.nextInt(4) == 0 ? 120 : 1 + random.nextInt(20);
      note("time passes: ", steps);
      now += steps * STEP;
    } else if (what < 85) {
      remove();
    } else if (what < 86) {
      purge();
    } else if (what < 89) {
      create();
    } else if (what < 90) {
      delete();
    } else if (what < 91) {
      pause();
    } else if (what < 92) {
      closeInbox();
    } else if (what < 96) {
      store();
    } else if (what < 97) {
      note("disk full");
      log.open.clear();
      writer.onRejected(consumers.all(), new IOException("disk full"));
    } else if (what < 98) {
      note("checkpoint");
      log.checkpoint(() -> writer.checkpoint(consumers.all(), now));
    } else if (what < 99) {
      reset();
    } else {
      crash();
    }
  }

  private void note(Object... what) {
    if (history != null) {
      for (Object each : what) {
        history.append(each);
      }
      history.append('\n');
    }
  }

  private void settle() {
    while (schedule.run(now) || stream.endLoad()) {
      continue;
    }
    for (ScheduledConsumer each : consumers.all()) {
      if (random.nextInt(4) == 0 || stream.messages.size() < 3) {
        each.info(false, now);
      }
      each.consumer().gone().dropAll(now);
      writer.onChanged(each, now);
      models.get(each.name()).rested(each.consumer(), now);
    }
    if (retention != Retention.LIMITS) {
      for (long sequence : stream.messages.keySet()) {
        assertFalse(isSettled(sequence), "was to go: " + sequence);
      }
    }
  }

  /** Whether all have dealt with a message whom the stream keeps it for. */
  private boolean isSettled(long sequence) {
    stream.read(sequence, record);
    boolean known = retention == Retention.INTEREST;
    for (ModelConsumer each : models.values()) {
      if (each.filter.matches(record)) {
        known = true;
        if (each.needs(sequence)) {
          return false;
        }
      }
    }
    return known;
  }

  private void onSettled(long sequence) {
    assertTrue(retention != Retention.LIMITS);
    if (stream.contains(sequence)) {
      assertTrue(isSettled(sequence), "still needed: " + sequence);
      gone(sequence);
    }
  }

  private void gone(long sequence) {
    note("gone ", sequence);
    Record message = new Record();
    stream.read(sequence, message);
    stream.messages.remove(sequence);
    consumers.onRemoved(message);
  }

  private void publish() {
    String subject = SUBJECTS[random.nextInt(SUBJECTS.length)];
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      long sequence = stream.store(subject, "x", now);
      stream.read(sequence, record);
      if (retention == Retention.INTEREST && !consumers.wants(record)) {
        stream.messages.remove(sequence);
        continue;
      }
      note("publish ", sequence, " to ", subject);
      consumers.onStored(record);
    }
  }

  private Optional<ScheduledConsumer> any() {
    List<ScheduledConsumer> all = List.copyOf(consumers.all());
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  private void pull() {
    any()
        .ifPresent(
            each -> {
              String inbox = "in." + ++ids;
              inboxes.add(inbox);
              long expires = random.nextInt(3) * 50L * STEP;
              String body =
                  "{\"batch\":"
                      + (1 + random.nextInt(5))
                      + ",\"expires\":"
                      + expires
                      + ",\"no_wait\":"
                      + (random.nextInt(3) == 0)
                      + '}';
              note("pull ", each.name(), " ", body);
              String subject = "$JS.API.CONSUMER.MSG.NEXT.S." + each.name();
              traffic.request(Message.of(subject, inbox, null, body.getBytes(UTF_8)), now);
            });
  }

  private long createdOf(String consumer) {
    return consumers.existing(consumer).consumer().created();
  }

  private void answer() {
    if (replies.isEmpty()) {
      return;
    }
    String reply = replies.get(random.nextInt(replies.size()));
    String[] tokens = reply.split("\\.");
    ModelConsumer model =
        models.containsKey(tokens[3]) && createdOf(tokens[3]) == senders.get(reply)
            ? models.get(tokens[3])
            : null;
    long sequence = Long.parseLong(tokens[5]);
    int kind = random.nextInt(10);
    String body = "+ACK";
    if (model != null && kind < 7) {
      if (sequence < model.next) {
        model.acknowledged(sequence);
      }
    } else if (kind == 7) {
      body = "-NAK";
      if (model != null) {
        model.postponed(sequence, now);
      }
    } else if (kind == 8) {
      body = "-NAK 200ms";
      if (model != null) {
        model.postponed(sequence, now + 20 * STEP);
      }
    } else if (model != null) {
      body = "+WPI";
      model.postponed(sequence, now + model.config.ackWait().toNanos());
    }
    boolean asks = random.nextInt(4) == 0;
    String inbox = asks ? "confirm." + ++asked : null;
    note(body, " ", reply);
    traffic.acknowledge(Message.of(reply, inbox, null, body.getBytes(UTF_8)), now);
  }

  private void remove() {
    if (!stream.messages.isEmpty()) {
      List<Long> all = List.copyOf(stream.messages.keySet());
      gone(random.nextBoolean() ? all.get(0) : all.get(random.nextInt(all.size())));
    }
  }

  private void purge() {
    note("purge");
    stream.messages.clear();
    consumers.onPurged();
    for (ModelConsumer model : models.values()) {
      model.next = Math.max(model.next, stream.last + 1);
    }
  }

  private void create() {
    String name = "C" + random.nextInt(3);
    if (models.containsKey(name)) {
      return;
    }
    boolean explicit = retention == Retention.WORKQUEUE || random.nextInt(4) > 0;
    AckPolicy[] others = {AckPolicy.NONE, AckPolicy.ALL};
    ConsumerConfig config =
        ConsumerConfig.builder()
            .name(name)
            .durableName(name)
            .ackPolicy(explicit ? AckPolicy.EXPLICIT : others[random.nextInt(2)])
            .ackWait(Duration.ofMillis(500))
            .maxAckPending(random.nextInt(3) == 0 ? 2 : 1000)
            .maxDeliver(random.nextInt(3) == 0 ? 2 + random.nextInt(2) : -1)
            .maxWaiting(512)
            .filterSubject(FILTERS[random.nextInt(FILTERS.length)])
            .build();
    try {
      new ConsumerAdmin(consumers)
          .create(config, AccountConsumers.Action.CREATE, 0, new StartSearches(), now);
      note("create ", name, " for ", config.filterSubject(), " ", config.ackPolicy());
      models.put(name, new ModelConsumer(stream, config, stream.firstSequence()));
    } catch (ApiException e) {
      assertEquals(Retention.WORKQUEUE, retention, e.getMessage());
    }
  }

  private void delete() {
    any()
        .ifPresent(
            each -> {
              note("delete ", each.name());
              models.remove(each.name());
              consumers.delete(each.name(), now);
            });
  }

  private void pause() {
    any()
        .ifPresent(
            each -> {
              note("pause ", each.name());
              Instant until = Instant.ofEpochSecond(0, clock.date() + 30 * STEP);
              new ConsumerAdmin(consumers).pause(each.name(), Optional.of(until), now);
            });
  }

  private void reset() {
    any()
        .ifPresent(
            each -> {
              long first = stream.firstSequence();
              note("reset ", each.name(), " to ", first);
              ModelConsumer model = models.get(each.name());
              model.pending.clear();
              model.givenUp.clear();
              model.next = first;
              model.number = 0;
              new ConsumerAdmin(consumers).reset(each.name(), first, new StartSearches(), now);
            });
  }

  private void closeInbox() {
    if (!inboxes.isEmpty()) {
      String gone = inboxes.iterator().next();
      note("close ", gone);
      inboxes.remove(gone);
    }
  }

  /** Stores all that has happened. */
  private void store() {
    note("store");
    writer.whenStored(problem -> confirmed++);
    int before = confirmed;
    writer.write(now);
    log.store().forEach(each -> writer.onApplied(each.sequence()));
    assertEquals(before + 1, confirmed, "tells who waits");
    stored.clear();
    consumers.all().forEach(each -> stored.put(each.name(), text(each.consumer().state())));
  }

  private void crash() {
    store();
    note("crash");
    log.open.clear();
    RecoveredConsumers found = new RecoveredConsumers();
    log.stored.forEach(found::take);
    start(found);
    Map<String, String> recovered = new TreeMap<>();
    for (ScheduledConsumer each : consumers.all()) {
      ConsumerState state = each.consumer().state();
      recovered.put(each.name(), text(state));
      models.get(each.name()).recover(state, now);
    }
    assertEquals(stored, recovered);
  }

  private static String text(ConsumerState state) {
    StringBuilder text = new StringBuilder();
    PendingMessages pending = state.pending();
    for (int slot = 0; slot < pending.slots(); slot++) {
      if (!pending.isHole(slot)) {
        text.append(pending.sequence(slot)).append(':').append(pending.number(slot)).append('x');
        text.append(pending.deliveries(slot)).append('@').append(pending.time(slot)).append(' ');
      }
    }
    text.append(state.deliveredNumber()).append('/').append(state.deliveredSequence());
    text.append(' ').append(state.floorNumber()).append('/').append(state.floorSequence());
    for (int i = 0; i < state.givenUp().size(); i++) {
      text.append(" -").append(state.givenUp().get(i));
    }
    return text.toString();
  }

  @Override
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    String inbox = new String(to, UTF_8);
    if (inbox.startsWith("confirm.")) {
      return true;
    }
    if (!inboxes.contains(inbox)) {
      return false;
    }
    if (replyLength > 0) {
      String subject = new String(reply, 0, replyLength, UTF_8);
      note("-> ", inbox, " ", subject);
      deliveries++;
      replies.add(subject);
      String[] tokens = subject.split("\\.");
      senders.put(subject, createdOf(tokens[3]));
      long[] numbers = new long[5];
      for (int i = 0; i < numbers.length; i++) {
        numbers[i] = Long.parseLong(tokens[i + 4]);
      }
      models.get(tokens[3]).delivered(numbers, now);
    } else {
      note("-> " + inbox + " " + new String(message.headers(), UTF_8).strip());
    }
    return true;
  }

  @Override
  public boolean publish(String toStream, Message message) {
    return false; // no consumer names a stream for dead letters
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return inboxes.contains(new String(subject, UTF_8));
  }

  @Override
  public void givenUp(String consumer, long sequence, int count) {
    note(consumer, " gives up ", sequence);
    models.get(consumer).givenUp(sequence, now);
  }

  @Override
  public void terminated(String consumer, long sequence, long number, int count, String reason) {
    assertFalse(stream.contains(sequence));
  }
}
