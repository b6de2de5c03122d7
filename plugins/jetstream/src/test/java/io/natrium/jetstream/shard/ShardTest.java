package io.natrium.jetstream.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.host.SimulatedCluster;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.replica.LocalReplicas;
import io.natrium.jetstream.stream.FakeClient;
import io.natrium.jetstream.stream.NoConsumers;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.memory.MemoryLog;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.PeerExchange;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One thread at a time works in a shard, whoever it is, and nothing that comes is forgotten. */
@Timeout(60)
class ShardTest {

  private static final int PUBLISHERS = 4;
  private static final int MESSAGES = 20_000;

  private final ThrowingConsumers consumers = new ThrowingConsumers();
  private Shard shard;

  private boolean isClustered;

  @BeforeEach
  void open() throws IOException {
    open(true);
  }

  private void open(boolean takesGuests) throws IOException {
    shard = new Shard(new Setting(), takesGuests, Thread::new);
    shard.open();
  }

  @AfterEach
  void close() {
    shard.close().toCompletableFuture().join();
  }

  private static final class ThrowingConsumers extends NoConsumers {

    private volatile boolean throwsNow;

    @Override
    public boolean run(long now) {
      if (throwsNow) {
        throwsNow = false;
        throw new IllegalStateException("as the test wants");
      }
      return false;
    }
  }

  private final class Setting implements ShardSetting {

    @Override
    public RecordLog open(Executor owner) {
      return new MemoryLog(1 << 30);
    }

    @Override
    public MemoryBudget memory() {
      return MemoryBudget.of(1 << 30);
    }

    @Override
    public InternalClient client(String account) {
      return new FakeClient().client();
    }

    @Override
    public ShardConsumers consumers(Shard of) {
      return consumers;
    }

    @Override
    public ShardReplicas replicas(Shard of, RecordLog journal) {
      if (!isClustered) {
        return null;
      }
      PeerExchange exchange =
          new PeerExchange(new LocalPeer("a", client("$SYS"), "_"), () -> 0, new Random(1));
      GroupHost groups =
          new GroupHost(
              exchange, of, new Random(1), new GroupHost.Limits(0, 500), MemoryBudget.of(1L << 40));
      return new LocalReplicas(of, journal, groups, (account, stream, status) -> {});
    }

    @Override
    public StreamTable.Listener listener(Shard of) {
      return null; // there are no streams
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldTakeEveryMessageOnceAndInOrder(boolean takesGuests) throws Exception {
    close();
    open(takesGuests);
    int[] last = new int[PUBLISHERS];
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger faults = new AtomicInteger();
    CountDownLatch all = new CountDownLatch(PUBLISHERS * MESSAGES);
    MessageSink sink =
        shard.sink(
            1,
            (message, now) -> {
              boolean isAlone = inside.incrementAndGet() == 1;
              int publisher = message.subject().charAt(0) - 'a';
              int number = Integer.parseInt(new String(message.payload(), UTF_8));
              if (!isAlone || number != last[publisher] + 1) {
                faults.incrementAndGet();
              }
              last[publisher] = number;
              inside.decrementAndGet();
              all.countDown();
            });
    List<Thread> publishers = new ArrayList<>();
    for (int i = 0; i < PUBLISHERS; i++) {
      String subject = String.valueOf((char) ('a' + i));
      publishers.add(new Thread(() -> publish(sink, subject)));
    }
    publishers.forEach(Thread::start);
    for (int i = 0; i < 500; i++) {
      CompletableFuture<Boolean> alone = new CompletableFuture<>();
      shard.execute(() -> alone.complete(inside.get() == 0));
      assertTrue(alone.join());
    }
    all.await();
    assertEquals(0, faults.get());
  }

  /** PubAcks are sent by the task that follows an fsync. */
  @Test
  void shouldRunTasksInTheMiddleOfItsFirstBurst() throws Exception {
    int burst = 4000;
    CountDownLatch all = new CountDownLatch(burst);
    CompletableFuture<Long> leftAtTask = new CompletableFuture<>();
    MessageSink sink =
        shard.sink(
            1,
            (message, now) -> {
              if (all.getCount() == burst) {
                shard.execute(() -> leftAtTask.complete(all.getCount()));
              }
              all.countDown();
            });
    Message publish = Message.of("a", null, null, new byte[1]);
    shard.execute(() -> IntStream.range(0, burst).forEach(i -> sink.onMessage(publish)));
    all.await();
    assertEquals(burst - 64, leftAtTask.join());
  }

  private static void publish(MessageSink sink, String subject) {
    for (int i = 1; i <= MESSAGES; i++) {
      sink.onMessage(Message.of(subject, null, null, Integer.toString(i).getBytes(UTF_8)));
      if (i % 7 == 0 || i == MESSAGES) {
        sink.onBatchEnd();
      }
    }
  }

  @Test
  void shouldKeepTheOrderWhenGuestsAnswerSomeRequests() throws Exception {
    close();
    open(false);
    Thread guest = Thread.currentThread();
    BlockingQueue<String> answered = new LinkedBlockingQueue<>();
    MessageSink sink =
        shard.readerSink(
            1,
            new Receiver() {
              @Override
              public boolean tryAnswer(Message request) {
                return request.subject().startsWith("cached") && answered.add(request.subject());
              }

              @Override
              public void receive(Message request, long now) {
                answered.add(
                    Thread.currentThread() == guest ? "disk on a loop" : request.subject());
              }
            });
    List<String> subjects = List.of("cached.1", "stored.2", "cached.3");
    for (int round = 0; round < 1000; round++) {
      for (String subject : subjects) {
        sink.onMessage(Message.of(subject, null, null, new byte[0]));
        sink.onBatchEnd();
      }
      assertEquals(subjects, List.of(answered.take(), answered.take(), answered.take()));
    }
  }

  @Test
  void shouldGoOnAfterAFault() {
    CompletableFuture<Long> taken = new CompletableFuture<>();
    MessageSink sink =
        shard.sink(
            1,
            (message, now) -> {
              if (message.payloadLength() == 0) {
                throw new IllegalStateException("as the test wants");
              }
              taken.complete(now);
            });
    consumers.throwsNow = true;
    sink.onMessage(Message.of("a", null, null, new byte[0]));
    sink.onBatchEnd();
    sink.onMessage(Message.of("a", null, null, new byte[1]));
    sink.onBatchEnd();
    assertTrue(taken.join() > 0);
  }

  @Test
  void shouldStopWhenARecordCannotBeApplied() {
    Record damaged = new Record().set(RecordType.STREAM, 1, 0, 0);
    damaged.message().wrap(new byte[] {-1}).payload(0, 1);
    CompletableFuture<Long> result = new CompletableFuture<>();

    shard.execute(
        () -> {
          shard.log().add(damaged);
          shard
              .table()
              .create(StreamState.of("A", 0, SimulatedCluster.stream().build()), result, 0);
        });
    shard.whenEnded().toCompletableFuture().join();

    assertTrue(shard.failure().startsWith("cannot apply STREAM 0 of stream 1"), shard.failure());
    assertEquals(List.of(), shard.table().all(), "no later record takes effect");
    assertFalse(result.isDone());
  }

  /** During a transfer of leadership, the next leader may store a publish that waits here. */
  @ParameterizedTest
  @CsvSource({"false, 10194", "true, 10008"})
  void shouldCallTheOutcomeUnknownWhenItFailsInACluster(boolean inCluster, int code)
      throws IOException {
    close();
    isClustered = inCluster;
    open(false);
    CompletableFuture<Long> request = shard.newResult();
    shard.execute(
        () -> {
          throw new StoreError("use the store", new IOException("unmounted"));
        });
    assertEquals(
        code, request.handle((any, failure) -> ((ApiException) failure).error().errCode()).join());
  }

  @Test
  void shouldTellWhoPublishesMoreThanMayWait() throws Exception {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch free = new CountDownLatch(1);
    shard.execute(
        () -> {
          busy.countDown();
          try {
            free.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    busy.await();
    List<String> seen = new ArrayList<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    Receiver receiver =
        new Receiver() {
          @Override
          public void receive(Message message, long now) {
            seen.add(message.reply());
          }

          @Override
          public void refuse(Message message) {
            seen.add("too many for " + message.reply());
            done.complete(null);
          }
        };
    MessageSink sink = shard.queues().entrance(1, receiver, () -> {}, 2, 1_000);
    for (int i = 1; i <= 3; i++) {
      sink.onMessage(Message.of("a", "r" + i, null, new byte[1]));
    }
    sink.onBatchEnd();
    free.countDown();
    done.join();
    assertEquals(List.of("r1", "r2", "too many for r3"), seen);
  }

  @Test
  void shouldLetAGuestGoWhileMessagesKeepComing() {
    Thread guest = Thread.currentThread();
    Message message = Message.of("a", null, null, new byte[0]);
    AtomicInteger rounds = new AtomicInteger();
    MessageSink[] sink = new MessageSink[1];
    sink[0] =
        shard.sink(
            1,
            (got, now) -> {
              if (Thread.currentThread() == guest && rounds.incrementAndGet() < 100) {
                sink[0].onMessage(message);
                sink[0].onBatchEnd();
              }
            });
    while (rounds.get() == 0) { // until it finds the shard idle
      sink[0].onMessage(message);
      sink[0].onBatchEnd();
      LockSupport.parkNanos(1_000_000);
    }
    assertEquals(1, rounds.get());
  }
}
