package io.natrium.kernel.session;

import io.natrium.kernel.memory.Charge;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies messages into a queue, which is drained on the executor of the subscriber. Publishers
 * pause while the queue is long, and at its limit it drops the newest messages. A task takes only
 * the messages that came before it began, so a busy subject cannot starve the executor's other
 * tasks. Thread: any.
 */
final class QueueSink implements MessageSink, Backlog {

  private static final Logger LOG = LoggerFactory.getLogger(QueueSink.class);
  private static final long LONGEST_WITHOUT_PAUSE = 4 << 20;
  private static final long MOST_WAITING = 64 << 20;

  /** What a queued message takes beside its bytes. */
  private static final int OVERHEAD = 128;

  /** An empty queue does not keep the array of a longer one. */
  private static final int KEPT_PLACES = 1 << 7;

  private final String subject;
  private final Executor executor;
  private final MessageSink sink;
  private final HeapMeter all;
  private final Charge heap;
  private final long pauseAt;
  private final Object lock = new Object();
  private ArrayDeque<Message> waiting = new ArrayDeque<>();
  private int longest;
  private final List<Runnable> publishers = new ArrayList<>(0);
  private long bytes;
  private boolean draining;
  private long dropped;
  private long refusals;

  /** How many of the waiting messages have their turn. One task is queued for all the others. */
  private int due;

  QueueSink(String subject, Executor executor, MessageSink sink, MemoryBudget memory) {
    all = memory.meter("service_queues", HeapMeter.Kind.TRANSIENT, memory.total() / 4);
    heap = new Charge(all);
    pauseAt = Math.min(LONGEST_WITHOUT_PAUSE, all.max() / 16);
    this.subject = subject;
    this.executor = executor;
    this.sink = sink;
  }

  @Override
  public void onMessage(Message message) {
    synchronized (lock) {
      long size = size(message);
      if (bytes > 0 && !hasRoomFor(size)) {
        if (dropped++ == 0) {
          LOG.warn("The service on \"{}\" is behind; its newest messages are dropped", subject);
        }
        return;
      }
      bytes += size;
      heap.set(bytes);
      waiting.add(message.copy());
      longest = Math.max(longest, waiting.size());
      if (waiting.size() > due + 1) {
        return;
      }
    }
    try {
      executor.execute(this::drain);
    } catch (RejectedExecutionException refused) {
      synchronized (lock) {
        if (refusals++ == 0) {
          LOG.debug("The executor of the service on \"{}\" is full or has ended", subject, refused);
        }
        due = waiting.size(); // for the running task, or that of the next message
      }
    }
  }

  /** When the queues together are full, the longest loses messages first. */
  private boolean hasRoomFor(long more) {
    return bytes + more <= MOST_WAITING && HeapMeter.isFair(bytes + more, all.free() - more);
  }

  /** Counts nothing any more, because the executor may never run again. */
  void end() {
    heap.end();
  }

  private static long size(Message message) {
    return OVERHEAD
        + (long) message.subjectLength()
        + message.replyLength()
        + message.headerLength()
        + message.payloadLength();
  }

  @Override
  public boolean onBatchEnd() {
    synchronized (lock) {
      return bytes <= pauseAt;
    }
  }

  @Override
  public boolean await(Runnable resume) {
    synchronized (lock) {
      return bytes > pauseAt / 2 && publishers.add(resume);
    }
  }

  @Override
  public void forget(Runnable resume) {
    synchronized (lock) {
      publishers.remove(resume);
    }
  }

  @Override
  public boolean stalled() {
    synchronized (lock) {
      return bytes > 0 && !hasRoomFor(bytes);
    }
  }

  private void drain() {
    synchronized (lock) {
      due = waiting.size();
      if (draining) {
        return; // in a pool, or further up this stack
      }
      draining = true;
    }
    Message message = next();
    while (message != null) {
      try {
        sink.onMessage(message);
      } catch (RuntimeException | Error failure) {
        LOG.error("The service on \"{}\" failed", subject, failure);
      }
      message = next();
    }
  }

  private Message next() {
    List<Runnable> resumed = List.of();
    Message message;
    long lost = 0;
    synchronized (lock) {
      if (waiting.isEmpty()) {
        lost = dropped;
        dropped = 0;
        if (longest > KEPT_PLACES) {
          waiting = new ArrayDeque<>();
          longest = 0;
        }
      }
      message = due == 0 ? null : waiting.remove();
      if (message == null) {
        draining = false;
      } else {
        due--;
        bytes -= size(message);
        heap.set(bytes);
      }
      if (!publishers.isEmpty() && bytes <= pauseAt / 2) {
        resumed = List.copyOf(publishers);
        publishers.clear();
      }
    }
    resumed.forEach(Runnable::run);
    if (lost > 0) {
      LOG.warn("The service on \"{}\" has caught up; it missed {} messages", subject, lost);
    }
    return message;
  }
}
