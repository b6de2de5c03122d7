package io.natrium.jetstream.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.jetstream.messages.Resident;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a restart and after a crash streams are what they were, whatever was done to them. */
class StreamRecoveryTest {

  private static final int SUBJECTS = 40;

  @TempDir private Path directory;

  private final ScheduledExecutorService workers = Executors.newSingleThreadScheduledExecutor();
  private final Random random = new Random(11);
  private final Map<String, MessageSink> sinks = new HashMap<>();
  private final Map<String, io.natrium.jetstream.stream.Stream> streams = new HashMap<>();

  @AfterEach
  void end() {
    workers.shutdownNow();
  }

  private Shard open(Path store) throws IOException {
    sinks.clear();
    streams.clear();
    Shard shard = new Shard(new Setting(store), false, Thread::new);
    shard.open();
    return shard;
  }

  private final class Setting extends BareSetting {

    private final Path store;

    Setting(Path store) {
      this.store = store;
    }

    @Override
    public RecordLog open(Executor owner) throws IOException {
      JournalLog.Settings small = new JournalLog.Settings(40_000, 0);
      return new JournalLog(store, new FileJournals(), small, owner, workers);
    }

    @Override
    void found(Shard shard, io.natrium.jetstream.stream.Stream stream) {
      streams.put(stream.name(), stream);
      sinks.computeIfAbsent(
          stream.name(), name -> shard.entrance(stream, Integer.MAX_VALUE, Long.MAX_VALUE));
    }

    @Override
    public void removed(io.natrium.jetstream.stream.Stream stream) {
      streams.remove(stream.name());
      sinks.remove(stream.name());
    }
  }

  private interface Change {
    void write(long ticket);
  }

  /** Adds a record and waits until it is applied. */
  private long change(Shard shard, Change change) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    shard.execute(() -> change.write(shard.table().ticket(done)));
    return done.join();
  }

  private StreamConfig.Builder config(String name) {
    return StreamConfig.builder()
        .name(name)
        .subjects(List.of(name + ".>"))
        .allowAtomic(true)
        .allowMsgSchedules(true)
        .retention(name.equals("S3") ? Retention.WORKQUEUE : Retention.LIMITS)
        .allowMsgTtl(true)
        .allowRollupHdrs(true)
        .duplicateWindow(Duration.ofMinutes(2))
        .maxMsgsPerSubject(random.nextInt(4) - 1)
        .maxMsgs(random.nextBoolean() ? -1 : 50 + random.nextInt(200));
  }

  private void create(Shard shard, String name) {
    StreamConfig made = config(name).build();
    CompletableFuture<Long> done = new CompletableFuture<>();
    shard.execute(
        () -> shard.table().create(StreamState.of("A", shard.now(), made), done, shard.now()));
    done.join();
  }

  @Test
  void shouldDeleteAStreamWhoseRestoreDidNotEnd() throws IOException {
    Shard shard = open(directory);
    create(shard, "S1");
    StreamConfig closed = config("S2").subjects(List.of()).build();
    CompletableFuture<Long> done = new CompletableFuture<>();
    shard.execute(
        () -> shard.table().create(StreamState.of("A", shard.now(), closed), done, shard.now()));
    done.join();
    shard.close().toCompletableFuture().join();
    Shard again = open(directory);
    change(again, ticket -> streams.get("S1").changes().mark(ticket, again.now()));
    assertEquals(Set.of("S1"), streams.keySet());
    again.close().toCompletableFuture().join();
  }

  private void publish(String name) {
    MessageSink sink = sinks.get(name);
    boolean isBatch = random.nextInt(3) == 0;
    int count = random.nextInt(60);
    for (int i = 1; i <= count; i++) {
      String batch =
          "Nats-Batch-Id: b\r\nNats-Batch-Sequence: "
              + i
              + (i < count ? "" : "\r\nNats-Batch-Commit: 1");
      String headers =
          switch (isBatch ? 12 : random.nextInt(12)) {
            case 0 -> "Nats-Msg-Id: " + random.nextInt(200);
            case 1 -> "Nats-TTL: 1h";
            case 2 -> "Nats-TTL: never";
            case 3 -> "Nats-Rollup: sub";
            case 4 -> random.nextInt(20) == 0 ? "Nats-Rollup: all" : "A: b";
            case 5 -> "Nats-Schedule: @every 1h\r\nNats-Schedule-Target: " + name + ".target";
            case 12 -> batch;
            default -> "";
          };
      byte[] block =
          headers.isEmpty() ? null : ("NATS/1.0\r\n" + headers + "\r\n\r\n").getBytes(UTF_8);
      String subject = name + "." + random.nextInt(SUBJECTS);
      sink.onMessage(Message.of(subject, "r", block, new byte[random.nextInt(200)]));
    }
    sink.onBatchEnd();
  }

  private void step(Shard shard) {
    String name = "S" + random.nextInt(4);
    io.natrium.jetstream.stream.Stream stream = streams.get(name);
    if (stream == null) {
      create(shard, name);
      return;
    }
    long last = stream.messages().lastSequence();
    long now = shard.now();
    switch (random.nextInt(24)) {
      case 0 -> change(shard, ticket -> stream.changes().update(config(name).build(), ticket, now));
      case 1 -> {
        AccountStreams.Purge purge =
            new AccountStreams.Purge(
                random.nextBoolean() ? "" : name + "." + random.nextInt(SUBJECTS),
                random.nextBoolean() ? 0 : last + random.nextInt(20) - 10,
                random.nextInt(3));
        change(shard, ticket -> stream.changes().purge(purge, ticket, now));
      }
      case 2, 3, 4 -> {
        long sequence = Math.max(1, last - random.nextInt(30));
        change(shard, ticket -> stream.changes().deleteMessage(sequence, false, ticket, now));
      }
      case 5 -> {
        if (random.nextInt(10) == 0) {
          change(shard, ticket -> stream.changes().delete(ticket, now));
        }
      }
      case 6, 7, 8 -> settle(shard, stream);
      default -> publish(name);
    }
  }

  /** Does what consumers do once nobody needs some messages any more. */
  private void settle(Shard shard, io.natrium.jetstream.stream.Stream stream) {
    int count = random.nextInt(10);
    shard.execute(
        () -> {
          StreamMessages messages = stream.messages();
          for (int i = 0; i < count; i++) {
            messages.queries().settled(messages.firstSequence() + i * i % 7);
          }
        });
  }

  /** Everything that can be told of the streams. */
  private String describe(Shard shard) {
    CompletableFuture<String> described = new CompletableFuture<>();
    CompletableFuture<Void> taken = new CompletableFuture<>();
    // A message may wait in the inbox at a moment when no stream is busy.
    Runnable done = () -> taken.complete(null);
    shard.execute(
        () ->
            streams.values().stream()
                .findAny()
                .ifPresentOrElse(any -> shard.follow(any, done), done));
    taken.join();
    shard.execute(() -> whenIdle(shard, () -> described.complete(describe())));
    return described.join();
  }

  /** Comes again until everything is applied. */
  private void whenIdle(Shard shard, Runnable task) {
    if (streams.values().stream().anyMatch(stream -> stream.isBusy())) {
      shard.execute(() -> whenIdle(shard, task));
    } else {
      task.run();
    }
  }

  private static void compare(String expected, String found, String when) {
    String[] lines = expected.split("\n");
    String[] others = found.split("\n");
    for (int i = 0; i < Math.min(lines.length, others.length); i++) {
      assertEquals(lines[i], others[i], when);
    }
    assertEquals(lines.length, others.length, when);
  }

  private String describe() {
    StringBuilder all = new StringBuilder();
    Record record = new Record();
    for (String name : List.of("S0", "S1", "S2", "S3")) {
      io.natrium.jetstream.stream.Stream stream = streams.get(name);
      if (stream == null) {
        continue;
      }
      StreamMessages messages = stream.messages();
      messages.readBlocking(
          messages.firstSequence(), record); // the API loads it for its exact time
      all.append(stream.info(false, 0, List.of())).append('\n');
      SubjectPage.of(messages.queries().subjects(">"), 0, 1000, 1 << 20)
          .forEach((subject, count) -> all.append(subject).append('=').append(count).append('\n'));
      StoredMessages.Filter every = messages.queries().filter(List.of());
      for (long at = Resident.next(messages.queries(), 0, every);
          at != 0;
          at = Resident.next(messages.queries(), at + 1, every)) {
        messages.readBlocking(at, record);
        Message message = record.message();
        all.append(record.sequence()).append(' ').append(message.subject()).append(' ');
        all.append(record.time()).append(' ').append(message.payloadLength()).append(' ');
        all.append(messages.queries().last(message.subject())).append('\n');
      }
      for (int id = 0; id < 200; id++) {
        byte[] bytes = Integer.toString(id).getBytes(UTF_8);
        all.append(stream.ids().window().find(bytes, 0, bytes.length)).append(' ');
      }
      all.append('\n');
    }
    return all.toString();
  }

  /** Does something while neither the shard nor its log do anything. */
  private void freeze(Shard shard, Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    shard.execute(() -> done.complete(CompletableFuture.runAsync(task, workers).join()));
    done.join();
  }

  private static void copy(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void shouldComeBackAsTheyWere() throws IOException {
    Path store = directory.resolve("store");
    for (int round = 0; round < 8; round++) {
      Shard shard = open(store);
      for (int i = 0; i < 40; i++) {
        step(shard);
      }
      String before = describe(shard);
      Path killed = directory.resolve("killed" + round);
      freeze(shard, () -> copy(store, killed));
      shard.close().toCompletableFuture().join();
      Shard again = open(killed);
      compare(before, describe(again), "after a crash in round " + round);
      again.close().toCompletableFuture().join();
      again = open(store);
      compare(before, describe(again), "after a restart in round " + round);
      again.close().toCompletableFuture().join();
    }
  }
}
