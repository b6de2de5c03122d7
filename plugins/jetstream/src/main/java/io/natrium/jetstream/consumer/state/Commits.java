package io.natrium.jetstream.consumer.state;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Tells when the steps of consumers are stored. Called on the stream's thread. */
public interface Commits {

  /** Waits until something is stored. */
  @FunctionalInterface
  interface Waiter {

    /**
     * It is stored, or will never be.
     *
     * @param problem null if it is
     */
    void done(@Nullable IOException problem);
  }

  /** Tells somebody when all that has happened until now is stored. */
  void whenStored(Waiter waiter);
}
