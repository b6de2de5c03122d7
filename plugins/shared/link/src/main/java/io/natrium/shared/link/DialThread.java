package io.natrium.shared.link;

import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.Transports;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that owns the attempts to reach other servers. Any thread may give it tasks. */
public record DialThread(ScheduledExecutorService executor, Transports transports) {

  private static final Logger LOG = LoggerFactory.getLogger(DialThread.class);

  /** Runs a task, unless the plugin stops. */
  public void run(Runnable task) {
    after(0, task);
  }

  /** Runs a task later, unless the plugin stops. */
  public void after(long millis, Runnable task) {
    try {
      executor.schedule(() -> logged(task), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("No more connections are opened: the plugin stops");
    }
  }

  /** The executor would keep a fault in a future that nobody looks at. */
  private static void logged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      LOG.error("Connections to other servers cannot be opened", fault);
      throw fault;
    }
  }

  /**
   * Opens a connection. Does nothing once the transport is gone, since the plugin stops with it.
   *
   * @param failed told the reason on this thread if the handler gets no channel
   */
  public void dial(DialSpec spec, StreamHandler handler, Consumer<String> failed) {
    transports
        .byScheme("tcp")
        .ifPresent(
            tcp ->
                tcp.dial(spec, handler)
                    .whenComplete(
                        (channel, failure) -> {
                          if (failure != null) {
                            run(() -> failed.accept(failure.getMessage()));
                          }
                        }));
  }
}
