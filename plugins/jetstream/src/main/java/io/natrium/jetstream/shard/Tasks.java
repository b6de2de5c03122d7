package io.natrium.jetstream.shard;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tasks of a shard. What a task adds runs in the next round, so that messages have their turn. */
final class Tasks {

  private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);

  private List<Runnable> added = new ArrayList<>();
  private List<Runnable> taken = new ArrayList<>();
  private volatile boolean isEmpty = true;

  /** Adds a task. Thread: any. */
  synchronized void add(Runnable task) {
    added.add(task);
    isEmpty = false;
  }

  /** True if nothing waits. Thread: any. */
  boolean isEmpty() {
    return isEmpty;
  }

  private synchronized List<Runnable> take() {
    List<Runnable> all = added;
    added = taken;
    taken = all;
    isEmpty = true;
    return all;
  }

  /** Runs the tasks that wait. On the thread of the shard. */
  void run() {
    if (isEmpty) {
      return;
    }
    List<Runnable> all = take();
    for (Runnable task : all) {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.error("A task of JetStream failed", e);
      }
    }
    all.clear();
  }
}
