package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.protocol.Acknowledgement;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.receiver.CopyAnswers;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Start;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.time.TestTime;
import io.natrium.shared.log.Record;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One consumer on a simple stream, with a clock that the test turns. */
public final class Fixture implements ConsumerEvents {

  static final long MILLISECOND = 1_000_000L;
  public static final long START = 1_700_000_000_000_000_000L;

  public final SimpleStream stream = new SimpleStream();
  public final Inboxes inboxes = new Inboxes();
  final List<String> events = new ArrayList<>();
  final HeapBudget heap = new HeapBudget(MemoryBudget.of(128 << 20));
  public long now = START;
  final TestTime clock = new TestTime(() -> now);
  int ids;
  int inboxNumber;
  public Consumer consumer;

  /** What the next pulls may read, null for everything. */
  public ReadLimit limit;

  /** Makes the consumer: pull, explicit acknowledgements within a second, from the beginning. */
  public Fixture consumer(UnaryOperator<ConsumerConfig.Builder> changes) {
    ConsumerConfig.Builder ordinary =
        ConsumerConfig.builder()
            .name("C")
            .durableName("C")
            .ackPolicy(AckPolicy.EXPLICIT)
            .ackWait(Duration.ofSeconds(1))
            .maxAckPending(1000)
            .maxWaiting(512);
    ConsumerConfig config = changes.apply(ordinary).build();
    List<String> subjects =
        config.filterSubject().isEmpty()
            ? config.filterSubjects()
            : List.of(config.filterSubject());
    FilterGroup group = new FilterGroup(subjects, stream.filter(subjects));
    ConsumerState state =
        new ConsumerState(
            config.ackPolicy(),
            Start.of(config, stream, group.filter(), false, new StartSearches()));
    consumer = new Consumer(context(), "C", config, now, state, group, now);
    consumer.upcoming().countAtOnce(); // as whoever creates one is told
    return this;
  }

  public ConsumerContext context() {
    return new ConsumerContext(
        "S",
        stream,
        inboxes,
        sequence -> events.add("settled " + sequence),
        this,
        () -> "id" + ++ids,
        () -> "$JS.ACK.",
        () -> "$JS.FC.",
        "",
        1 << 20,
        new Record(),
        new AddedHeader(new ScratchBuffer()),
        heap,
        clock,
        new CopyAnswers());
  }

  /** Stores messages with these payloads. */
  public Fixture publish(String subject, String... payloads) {
    for (String payload : payloads) {
      long sequence = stream.store(subject, payload, now);
      if (consumer != null) {
        Record record = new Record();
        stream.read(sequence, record);
        if (consumer.upcoming().group().filter().matches(record)) {
          consumer.upcoming().group().onStored(sequence);
        }
      }
    }
    return this;
  }

  /** Removes a message as a limit does. */
  void remove(long sequence) {
    Record record = new Record();
    stream.read(sequence, record);
    stream.messages.remove(sequence);
    if (consumer.upcoming().group().filter().matches(record)) {
      consumer.upcoming().group().onRemoved(sequence);
    }
  }

  public Fixture run() {
    while (consumer.run(now, 10) == TurnResult.MORE) {
      continue;
    }
    return this;
  }

  public void pass(long milliseconds) {
    now += milliseconds * MILLISECOND;
    run();
  }

  /** Sends a pull request and gives the inbox of its client. */
  public String pull(String body) {
    String inbox = "_INBOX." + ++inboxNumber;
    inboxes.open(inbox);
    consumer.pull(inbox.getBytes(UTF_8), null, limit, body, now);
    run();
    return inbox;
  }

  /** Gets messages at once. */
  public List<Inboxes.Got> fetch(int count) {
    return inboxes.take(pull("{\"batch\":" + count + ",\"no_wait\":true}")).stream()
        .filter(each -> !each.reply().isEmpty())
        .toList();
  }

  /** Answers a message; gives whether the client is told that it was understood. */
  public boolean answer(Inboxes.Got got, String body) {
    Message message = Message.of("ack", null, null, body.getBytes(UTF_8));
    Acknowledgement what = Acknowledgement.of(message);
    long[] numbers = got.numbers();
    boolean known =
        consumer.acknowledge(
            what, what.argument(message), numbers[1], numbers[2], (int) numbers[0], now);
    run();
    return known;
  }

  @Override
  public void givenUp(String from, long sequence, int deliveries) {
    events.add("given up " + sequence + " after " + deliveries);
  }

  @Override
  public void deadLettersHeld(String from, String problem) {
    events.add("held " + problem);
  }

  @Override
  public void refused(String from, long sequence, long number, int deliveries) {
    events.add("refused " + sequence);
  }

  @Override
  public void terminated(String from, long sequence, long number, int deliveries, String reason) {
    events.add("terminated " + sequence + " " + reason);
  }

  @Override
  public void acknowledged(String from, long sequence, long number, int deliveries, long delay) {
    events.add("sampled " + sequence + " after " + delay / MILLISECOND);
  }

  @Override
  public void pinned(String from, String group, String id) {
    events.add("pinned " + group + " " + id);
  }

  @Override
  public void unpinned(String from, String group, String reason) {
    events.add("unpinned " + group + " " + reason);
  }

  @Override
  public void paused(String from, Optional<Instant> until, boolean paused) {
    events.add(paused ? "paused" : "resumed");
  }

  /** Events since the last call. */
  public List<String> takeEvents() {
    List<String> taken = List.copyOf(events);
    events.clear();
    return taken;
  }
}
