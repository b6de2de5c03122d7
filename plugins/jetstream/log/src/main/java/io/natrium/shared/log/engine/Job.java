package io.natrium.shared.log.engine;

import io.natrium.shared.log.task.Worker;

/**
 * A piece of background work.
 *
 * @param work runs on a worker
 * @param onSuccess runs on the log's thread afterwards
 * @param onFailure runs there instead if the work has failed
 */
record Job(Worker.Work work, Runnable onSuccess, Runnable onFailure) {

  Job(Worker.Work work, Runnable onSuccess) {
    this(work, onSuccess, () -> {});
  }
}
