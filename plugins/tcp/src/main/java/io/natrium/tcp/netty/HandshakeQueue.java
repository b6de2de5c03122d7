package io.natrium.tcp.netty;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the TLS handshakes of one loop advance a few at a time. A worker runs a step of a handshake,
 * but BoringSSL then signs on the loop. Without this queue a hundred signatures would stand between
 * two reads of the loop's other connections. Thread: loop.
 */
final class HandshakeQueue {

  /** Steps that are with a worker, or whose result waits for the loop. */
  static final int MOST_UNDER_WAY = 4;

  private static final Logger LOG = LoggerFactory.getLogger(HandshakeQueue.class);

  private record Step(Runnable task, Executor workers) {}

  private final Executor nextTurn;
  private final Queue<Step> waiting = new ArrayDeque<>();
  private int underWay;

  /**
   * Makes an empty queue.
   *
   * @param nextTurn runs a task on the loop after the loop has read from its connections again
   */
  HandshakeQueue(Executor nextTurn) {
    this.nextTurn = nextTurn;
  }

  /** Has a worker run a step, after the steps that were added before it. */
  void add(Runnable task, Executor workers) {
    waiting.add(new Step(task, workers));
    advance();
  }

  private void advance() {
    while (underWay < MOST_UNDER_WAY && !waiting.isEmpty()) {
      Step step = waiting.remove();
      if (offer(step.workers(), () -> run(step.task()))) {
        underWay++;
      }
    }
  }

  /** Thread: a worker. */
  private void run(Runnable task) {
    try {
      task.run();
    } finally {
      offer(nextTurn, this::stepEnded);
    }
  }

  private void stepEnded() {
    underWay--;
    advance();
  }

  private static boolean offer(Executor executor, Runnable task) {
    try {
      executor.execute(task);
      return true;
    } catch (RejectedExecutionException stopped) {
      LOG.debug("A TLS handshake ends with the transport", stopped);
      return false;
    }
  }
}
