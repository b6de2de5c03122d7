package io.natrium.kernel.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a subscription shares its executor. Each message has its number as the subject. */
@Timeout(60)
class QueueSinkTest {

  private static final int MANY = 50_000;
  private static final int OTHER_TASK = -1;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Integer> handled = new ArrayList<>();
  private Executor executor = tasks::add;
  private IntConsumer handler = number -> {};
  private final QueueSink sink =
      new QueueSink("*", task -> executor.execute(task), this::handle, MemoryBudget.of(1 << 30));

  private void handle(Message message) {
    int number = Integer.parseInt(message.subject());
    handled.add(number);
    handler.accept(number);
  }

  private void publish(int number) {
    sink.onMessage(Message.of(Integer.toString(number), null, null, new byte[0]));
  }

  private void publishNext(int number) {
    if (number + 1 < MANY) {
      publish(number + 1);
    }
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static void refuse(Runnable task) {
    throw new RejectedExecutionException("no room for " + task);
  }

  @Test
  void shouldBoundAllQueuesTogetherAndCountNothingAtTheirEnd() {
    MemoryBudget memory = MemoryBudget.of(32 << 20);
    HeapMeter counted = memory.meter("service_queues", HeapMeter.Kind.TRANSIENT, 8 << 20);
    List<QueueSink> stuck = new ArrayList<>();
    Message large = Message.of("1", null, null, new byte[10_000]);
    for (int i = 0; i < 10; i++) {
      stuck.add(new QueueSink("*", task -> {}, this::handle, memory));
      for (int n = 0; n < 1_000; n++) {
        stuck.get(i).onMessage(large);
      }
    }
    assertEquals(8 << 20, counted.used(), 100_000);

    QueueSink quick = new QueueSink("*", Runnable::run, this::handle, memory);
    quick.onMessage(large);
    assertEquals(List.of(1), handled);
    stuck.forEach(QueueSink::end);
    assertEquals(0, counted.used());
  }

  @Test
  void shouldRunAnotherTaskBetweenEarlierAndLaterMessages() {
    handler =
        number -> {
          publishNext(number);
          if (number == 0) {
            tasks.add(() -> handled.add(OTHER_TASK));
          }
        };
    publish(0);
    runTasks();
    assertEquals(List.of(0, 1, OTHER_TASK, 2), handled.subList(0, 4));
    assertEquals(MANY + 1, handled.size());
  }

  @Test
  void shouldQueueOneTaskForABacklog() {
    IntStream.range(0, 3).forEach(this::publish);
    assertEquals(1, tasks.size());
    runTasks();
    assertEquals(List.of(0, 1, 2), handled);
  }

  @Test
  void shouldNotRecurseOnADirectExecutor() {
    executor = Runnable::run;
    handler = this::publishNext;
    publish(0);
    assertEquals(MANY, handled.size());
  }

  @Test
  void shouldKeepTheOrderOnAPool() throws InterruptedException {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    CountDownLatch done = new CountDownLatch(MANY);
    executor = pool;
    handler = number -> done.countDown();
    try {
      IntStream.range(0, MANY).forEach(this::publish);
      done.await();
    } finally {
      pool.shutdown();
    }
    assertEquals(IntStream.range(0, MANY).boxed().toList(), handled);
  }

  @Test
  void shouldGoOnInTheRunningTaskIfTheExecutorTakesNoOther() {
    handler = this::publishNext;
    publish(0);
    executor = QueueSinkTest::refuse;
    runTasks();
    assertEquals(MANY, handled.size());
  }

  @Test
  void shouldCatchUpAfterTheExecutorWasFull() {
    executor = QueueSinkTest::refuse;
    publish(0);
    executor = Runnable::run;
    publish(1);
    assertEquals(List.of(0, 1), handled);
  }

  @Test
  void shouldGoOnAfterAnErrorOfTheSubscriber() {
    handler =
        number -> {
          throw new NoClassDefFoundError("missing");
        };
    publish(0);
    publish(1);
    runTasks();
    assertEquals(List.of(0, 1), handled);
  }
}
