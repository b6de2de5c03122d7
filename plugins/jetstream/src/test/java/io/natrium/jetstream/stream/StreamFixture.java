package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.IndexCache;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.messages.Resident;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.time.TestTime;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** One stream without a server and without threads. Time is what the test says. */
public final class StreamFixture implements StreamTable.Listener {
  static final long HEAP = 1 << 30;

  static final long SECOND = 1_000_000_000L;

  public final HeldLog log = new HeldLog();
  public final ShardBuffers buffers = new ShardBuffers(MemoryBudget.of(1 << 30), 1);
  public final Answers answers = new Answers(buffers);
  StreamTable table;
  private final ShardConsumers consumers;
  final FakeClient client = new FakeClient();
  long mostBytes = -1;
  final StorageUsage usage = new StorageUsage(MemoryBudget.of(HEAP), (kind, copies) -> mostBytes);
  final OpenBatches batches = new OpenBatches(() -> BatchLimits.DEFAULT, MemoryBudget.of(8 << 20));
  public long now = 1_700_000_000L * SECOND;
  final TestTime clock = new TestTime(() -> now);
  long alarm = Stream.NEVER;
  public Stream stream;

  public StreamFixture(UnaryOperator<StreamConfig.Builder> config) {
    this(config, new NoConsumers());
  }

  StreamFixture(UnaryOperator<StreamConfig.Builder> config, ShardConsumers consumers) {
    this.consumers = consumers;
    recover();
    StreamConfig made =
        config.apply(StreamConfig.builder().name("S").subjects(List.of("s.>"))).build();
    table.create(StreamState.of("A", now, made), new CompletableFuture<>(), now);
    log.store();
  }

  private void recover() {
    table =
        new StreamTable(
            log, answers, this, IndexCache.forHeap(HEAP, 1), new ReadQueue(Runnable::run));
    table.consumers(consumers);
    log.recover(table);
    table.recovered(now);
  }

  /** Replaces the stream by one that is restored from a checkpoint. */
  void restart() {
    restart(same -> same);
  }

  /** Restarts likewise, from a checkpoint such as another release would have written. */
  void restart(UnaryOperator<StreamState> change) {
    StreamState state = StreamState.read(stream.applied().state(new Record()));
    log.add(change.apply(state).write(new Record(), stream.number(), 0, now));
    log.reopen();
    recover();
    alarm(stream, now);
  }

  @Override
  public Stream make(long number, StreamState state) {
    return new Stream(number, state, log, usage, batches, "", clock, buffers);
  }

  @Override
  public void changed(Stream changed) {
    changed.outbox(new Outbox(client.client()));
    stream = changed;
  }

  @Override
  public void removed(Stream removed) {
    stream = null;
  }

  @Override
  public void alarm(Stream of, long time) {
    alarm = Math.min(alarm, time);
    of.expiry().alarmed(alarm);
  }

  /** Lets time pass, and the stream look for expired messages. */
  void pass(long nanos) {
    now += nanos;
    while (alarm <= now) {
      stream.expiry().alarmed(Stream.NEVER);
      alarm = Stream.NEVER;
      long next = stream.expire(now);
      log.store();
      alarm(stream, next);
    }
  }

  /**
   * Publishes with a reply subject of its own.
   *
   * @param headers name and value by turns
   * @return false if it has to come again
   */
  boolean publish(String reply, String subject, String... headers) {
    StringBuilder block = new StringBuilder("NATS/1.0\r\n");
    for (int i = 0; i < headers.length; i += 2) {
      block.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
    }
    byte[] head = headers.length == 0 ? null : block.append("\r\n").toString().getBytes(UTF_8);
    return stream.publish(Message.of(subject, reply, head, new byte[10]), now, answers);
  }

  /** Publishes, has it stored, and gives the answer without the name of the stream. */
  public String store(String subject, String... headers) {
    publish("r", subject, headers);
    log.store();
    return answer();
  }

  /** The answers since the last call, each behind its reply subject. */
  public String answer() {
    answers.send();
    return String.join(" ", client.take())
        .replace("{\"stream\":\"S\",\"seq\":", "")
        .replaceAll("\\{\"error\":\\{\"code\":\\d+,\"err_code\":(\\d+)[^}]*},[^}]*}", "error $1")
        .replace("}", "")
        .replaceFirst("^r ", "");
  }

  /** Sequences of the messages that are there. */
  String messages() {
    StringBuilder all = new StringBuilder();
    StreamMessages messages = stream.messages();
    StoredMessages.Filter every = messages.queries().consumerFilter(List.of());
    for (long at = Resident.next(messages.queries(), 0, every);
        at != 0;
        at = Resident.next(messages.queries(), at + 1, every)) {
      all.append(all.length() == 0 ? "" : " ").append(at);
    }
    return all.toString();
  }

  void close() throws IOException {
    ((RecordLog) log).close();
  }
}
