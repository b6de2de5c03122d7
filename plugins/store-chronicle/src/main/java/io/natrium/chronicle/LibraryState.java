package io.natrium.chronicle;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether journals write with Chronicle Queue now, or plain segments. Thread: any. */
final class LibraryState {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryState.class);

  private final AtomicBoolean isBroken = new AtomicBoolean();
  private volatile boolean isLoading;

  /** Begins; {@code isLoading} means that it is not used before {@link #load} has ended. */
  LibraryState(boolean isLoading) {
    this.isLoading = isLoading;
  }

  boolean isUsed() {
    return !isLoading && !isBroken.get();
  }

  void load() {
    try {
      ChronicleSegment.prepare();
    } catch (LinkageError e) {
      giveUp(e);
    } finally {
      isLoading = false; // any other failure may pass, or the next append reports it
    }
  }

  /** The JVM never again tries a class that has failed to initialize, whatever the cause was. */
  void giveUp(LinkageError cause) {
    if (!isBroken.getAndSet(true)) {
      LOG.warn(
          "Chronicle Queue cannot be loaded, so the journal writes plain segments until a restart",
          cause);
    }
  }
}
