package io.natrium.kernel.session;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class AnswerThreadsTest {

  /** Does not wait on the future, which could run tasks of the common pool itself. */
  private static Object outcome(InternalClient client, String subject, Duration timeout)
      throws InterruptedException {
    BlockingQueue<Object> outcome = new LinkedBlockingQueue<>();
    client
        .request(subject, new byte[0], timeout)
        .whenComplete((answer, failure) -> outcome.add(failure == null ? answer : failure));
    return outcome.poll(20, SECONDS);
  }

  @Test
  void shouldAnswerAndTimeOutWhileTheCommonPoolIsFull() throws Exception {
    int workers = ForkJoinPool.getCommonPoolParallelism();
    int tasks = workers + 300; // more than its spare threads
    CountDownLatch busy = new CountDownLatch(workers);
    Semaphore end = new Semaphore(0);
    for (int i = 0; i < tasks; i++) {
      ForkJoinPool.commonPool()
          .execute(
              () -> {
                busy.countDown();
                end.acquireUninterruptibly();
              });
    }
    try (NatsServer server = NatsServer.builder().withoutListener().build().start();
        InternalClient service = server.client();
        InternalClient client = server.client()) {
      assertTrue(busy.await(20, SECONDS));
      service.subscribe(
          "echo",
          null,
          task -> new Thread(task).start(),
          request -> service.publish(request.reply(), new byte[1]));
      service.subscribe("silent", null, request -> {});
      assertInstanceOf(Message.class, outcome(client, "echo", Duration.ofSeconds(10)));
      assertInstanceOf(TimeoutException.class, outcome(client, "silent", Duration.ofMillis(50)));
    } finally {
      end.release(tasks);
    }
  }

  @Test
  void shouldLetCallbacksWaitForFurtherAnswers() throws Exception {
    int depth = Runtime.getRuntime().availableProcessors() + 8;
    try (AnswerThreads threads = new AnswerThreads()) {
      CompletableFuture<Void> further = new CompletableFuture<>();
      for (int i = 0; i < depth; i++) {
        CountDownLatch begun = new CountDownLatch(1);
        threads.execute(
            () -> {
              begun.countDown();
              further.join();
            });
        assertTrue(begun.await(20, SECONDS), "callback " + i);
      }
      further.complete(null);
    }
  }

  @Test
  void shouldEndItsThreadsAndStillComplete() throws Exception {
    AnswerThreads threads = new AnswerThreads();
    Thread worker = CompletableFuture.supplyAsync(Thread::currentThread, threads).get(20, SECONDS);
    threads.close();
    worker.join(20_000);
    assertFalse(worker.isAlive());
    assertEquals("late", CompletableFuture.supplyAsync(() -> "late", threads).getNow(""));
  }
}
