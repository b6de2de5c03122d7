package io.natrium.shared.log;

import java.util.concurrent.Executor;

/**
 * The fsync that a commit has left to its caller, who calls one of the methods before it waits for
 * anything or closes the log. Owner: the thread of the log.
 */
public interface DeferredFsync {

  /** Runs it on a worker thread, as for any other commit. */
  void start();

  /**
   * Runs it now. The batch takes effect in a task of the owner afterwards.
   *
   * @param blocking runs the system call and returns behind it. Another thread may use the log
   *     meanwhile, and abort it but not close it; nothing is appended to the journal then
   */
  void await(Executor blocking);
}
