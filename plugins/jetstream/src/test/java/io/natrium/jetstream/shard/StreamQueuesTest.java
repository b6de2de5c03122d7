package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream that writes much waits; the others do not. */
class StreamQueuesTest {
  private static final int LARGE = 128 << 10;
  private static final ShardLimits LIMITS =
      new ShardLimits(16 << 20, 32 << 20, 1 << 20, 1 << 20, 8 << 20);

  private final WorkMeter work = new WorkMeter();
  private final StreamDrops drops = new StreamDrops();
  private final StreamQueues queues =
      new StreamQueues(
          LIMITS,
          CountedHeap.STREAM_QUEUES.meter(MemoryBudget.of(1 << 30)),
          LIMITS.spareParcels(MemoryBudget.of(1 << 30)),
          work,
          new Overload(Backpressure.NONE, drops));
  private final List<Writer> writers = new ArrayList<>();
  private final List<String> passed = new ArrayList<>();
  private boolean isThrottled;
  private final RecordLog log = logOf(writer -> true);
  private final WriteWindow window =
      new WriteWindow(log, logOf(writer -> !writer.needsQuorum), LIMITS.inFlight());
  private long now;

  private RecordLog logOf(Predicate<Writer> counts) {
    return (RecordLog)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RecordLog.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "waiting" ->
                      writers.stream().filter(counts).mapToLong(writer -> writer.inFlight).sum();
                  case "isThrottled" -> isThrottled;
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private final class Writer implements Receiver, Parking.Target {
    final int number = writers.size();
    final MessageSink sink =
        queues.entrance(number, this, () -> {}, Integer.MAX_VALUE, Long.MAX_VALUE);
    final List<Integer> taken = new ArrayList<>();
    long inFlight;
    int sent;
    int refused;
    int failed;
    boolean isBlocked;
    boolean needsQuorum;

    long steps;

    Writer() {
      this("A");
    }

    Writer(String account) {
      writers.add(this);
      queues.add(
          number, account, () -> inFlight, () -> needsQuorum ? inFlight : WriteWindow.NO_QUORUM);
    }

    Writer send(int count, int size) {
      byte[] payload = new byte[size];
      for (int i = 0; i < count; i++) {
        sink.onMessage(Message.of("s", Integer.toString(sent++), null, payload));
      }
      return this;
    }

    @Override
    public void receive(Message message, long time) {
      queues.offer(this, this, message, time);
    }

    @Override
    public boolean stores() {
      return true;
    }

    @Override
    public boolean offer(Message message, long time) {
      if (!isBlocked) {
        inFlight += message.payloadLength();
        taken.add(Integer.valueOf(message.reply()));
        passed.add("publish");
        work.spend(steps);
      }
      return !isBlocked;
    }

    @Override
    public boolean isLoading() {
      return false;
    }

    @Override
    public void refuse(Message message) {
      refused++;
    }

    @Override
    public void fail(Message message, ApiError error) {
      failed++;
    }
  }

  private RoundRobin.Stop round() {
    now += 1_000_000;
    window.observe(now);
    return queues.receive(window, now);
  }

  private void runUntilHeld() {
    RoundRobin.Stop stop;
    do {
      stop = round();
    } while (stop == RoundRobin.Stop.MORE);
  }

  private void drain() {
    do {
      writers.forEach(writer -> writer.inFlight = 0);
    } while (round() != RoundRobin.Stop.EMPTY
        || queues.parking().awaitsCommit()
        || queues.waiting() > 0);
  }

  @Test
  void shouldNotCountTheDropOfAMessageThatTheStreamHasStored() {
    Receiver stream =
        new Receiver() {
          @Override
          public void receive(Message message, long time) {}

          @Override
          public String stream() {
            return "S";
          }

          @Override
          public boolean hasStored(Message message) {
            return message.subject().equals("stored");
          }
        };
    MessageSink full = queues.entrance(new Writer().number, stream, () -> {}, 0, 0);
    for (String subject : List.of("stored", "new", "stored")) {
      full.onMessage(Message.of(subject, null, null, new byte[1]));
    }
    JsonOut out = new JsonOut();
    drops.describe(out);
    assertEquals(1, JsonObject.read(out.text()).objects("streams").getFirst().number("dropped"));
  }

  @Test
  void shouldLetASmallPublishPassAnUploadThatFillsTheWindow() {
    Writer upload = new Writer().send(60, LARGE);
    runUntilHeld();
    assertEquals(window.size(), upload.inFlight);
    Writer other = new Writer().send(1, 10);
    round();
    assertEquals(List.of(0), other.taken);
    assertEquals(1 << 20, upload.inFlight);
  }

  @Test
  void shouldNarrowTheWindowOnlyWhileStreamsCompete() {
    Writer first = new Writer().send(1, 10);
    round();
    now += 1_000_000_000;
    new Writer().send(1, 10);
    round();
    assertEquals(32 * Throughput.MIN_WINDOW, window.size());
    first.send(1, 10);
    round();
    assertEquals(Throughput.MIN_WINDOW, window.size());
    now += 10_000_000_000L;
    round();
    assertEquals(32 * Throughput.MIN_WINDOW, window.size());
  }

  @Test
  void shouldOpenTheWindowBeforeAnUploadBesideAnotherStreamIsRefused() {
    Writer upload = new Writer();
    Writer other = new Writer();
    for (int commit = 0; commit < 200; commit++) {
      upload.send(4, LARGE).inFlight = 0;
      other.send(1, 10).inFlight = 0;
      runUntilHeld();
    }
    drain();
    assertEquals(800, upload.taken.size());

    now += 1_000_000_000;
    round();
    assertTrue(window.size() < LIMITS.inFlight());
  }

  @Test
  void shouldShareByBytesAndNotByMessages() {
    Writer large = new Writer().send(100, 32 << 10);
    Writer small = new Writer().send(1600, 2 << 10);
    for (int i = 0; i < 30; i++) {
      round();
      large.inFlight = 0;
      small.inFlight = 0;
    }
    assertEquals(large.taken.size(), small.taken.size() / 16.0, 2);
  }

  @Test
  void shouldShareByWorkAndNotOnlyByBytes() {
    Writer searching = new Writer().send(300, 10);
    searching.steps = WorkMeter.ROUND;
    Writer other = new Writer().send(30, 10);
    round();
    round();
    assertEquals(30, other.taken.size());
    assertEquals(2, searching.taken.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 4000})
  void shouldGiveAnAccountNoLargerShareForMoreStreams(int size) {
    List<Writer> many =
        IntStream.range(0, 100).mapToObj(any -> new Writer().send(30_000 / size, size)).toList();
    Writer one = new Writer("B").send(2_000_000 / size, size);
    while (one.taken.size() < one.sent / 3) {
      runUntilHeld();
      round();
      writers.forEach(writer -> writer.inFlight = 0);
    }
    double ratio =
        many.stream().mapToDouble(writer -> writer.taken.size()).sum() / one.taken.size();
    assertEquals(1, ratio, 0.25);
  }

  @Test
  void shouldLeaveOtherAccountsRoomInTheInbox() {
    for (int size = LARGE; size > 100; size /= 2) {
      for (int i = 0; i < 10; i++) {
        new Writer().send(20, size);
      }
    }
    Writer other = new Writer("B").send(2, LARGE);
    drain();
    assertEquals(2, other.taken.size());
  }

  @Test
  void shouldThrottleOnlyThoseWhoWriteMuch() {
    isThrottled = true;
    Writer upload = new Writer().send(10, LARGE);
    Writer flood = new Writer().send(10_000, 100);
    runUntilHeld();
    Writer other = new Writer().send(20, 100);
    runUntilHeld();
    assertEquals(0, upload.inFlight);
    assertTrue(flood.inFlight <= 32 << 10);
    assertEquals(20, other.taken.size());
    isThrottled = false;
    drain();
    assertEquals(10_000, flood.taken.size());
  }

  @Test
  void shouldBoundTheBytesInFlightOfManyStreams() {
    for (int i = 0; i < 200; i++) {
      new Writer().send(1, LARGE);
      runUntilHeld();
    }
    assertEquals(12 << 20, log.waiting());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 40})
  void shouldGoOnBesideStreamsWithoutAMajority(int count) {
    List<Writer> stuck = IntStream.range(0, count).mapToObj(any -> new Writer()).toList();
    Writer other = new Writer();
    writers.forEach(writer -> writer.needsQuorum = true);
    for (int burst = 0; burst < 20; burst++) {
      stuck.forEach(writer -> writer.send(1000 / count, 4000));
      other.send(1, 4000).inFlight = 0;
      runUntilHeld();
    }
    assertEquals(20, other.taken.size());
    assertTrue(log.waiting() <= 2 * LIMITS.inFlight());
    assertFalse(stuck.get(0).sink.onBatchEnd());
    now += 1_000_000_000;
    runUntilHeld();
    assertTrue(stuck.get(0).sink.onBatchEnd(), "its publisher may be a route");
    drain();
    assertFalse(stuck.get(0).send(200, LARGE).sink.onBatchEnd());
  }

  @Test
  void shouldGoOnBesideAStreamWhoseParkingIsFull() {
    Writer blocked = new Writer().send(40, LARGE);
    blocked.isBlocked = true;
    runUntilHeld();
    Writer other = new Writer().send(1, 10);
    round();
    assertEquals(List.of(0), other.taken);
    queues.failAll(Intake.INTERNAL_ERROR);
    assertEquals(40, blocked.failed);
  }

  @Test
  void shouldPauseAndRefuseOnlyThePublishersOfTheLongQueue() {
    Writer flood = new Writer().send(200, LARGE);
    Writer other = new Writer().send(5, 100);
    assertFalse(flood.sink.onBatchEnd());
    assertTrue(other.sink.onBatchEnd());
    assertTrue(flood.sink.awaitRoom(() -> passed.add("resumed")));
    drain();
    assertEquals("resumed", passed.get(0));
    assertTrue(flood.refused > 0);
    assertEquals(200, flood.refused + flood.taken.size());
    assertEquals(5, other.taken.size());
  }

  @Test
  void shouldKeepAnAcknowledgementBehindThePublishesOfItsStream() {
    Writer upload = new Writer().send(30, LARGE);
    queues
        .entrance(upload.number, (message, time) -> passed.add("ack"), () -> {}, 1, 100)
        .onMessage(Message.of("a", null, null, new byte[0]));
    drain();
    assertEquals(30, passed.indexOf("ack"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldPassEveryMessageOnceAndInOrder(long seed) {
    Random random = new Random(seed);
    List<Writer> all = List.of(new Writer(), new Writer(), new Writer(), new Writer());
    for (int step = 0; step < 2000; step++) {
      Writer writer = all.get(random.nextInt(all.size()));
      switch (random.nextInt(6)) {
        case 0 -> writer.isBlocked = random.nextInt(3) == 0;
        case 1 -> isThrottled = random.nextInt(4) == 0;
        case 2 -> writer.inFlight = 0;
        case 3 -> writer.send(random.nextInt(8), random.nextInt(2 << random.nextInt(17)));
        default -> round();
      }
    }
    isThrottled = false;
    all.forEach(writer -> writer.isBlocked = false);
    drain();
    all.forEach(
        writer -> assertEquals(IntStream.range(0, writer.sent).boxed().toList(), writer.taken));
  }
}
