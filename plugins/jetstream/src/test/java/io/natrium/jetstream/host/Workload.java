package io.natrium.jetstream.host;

import org.jspecify.annotations.NullMarked;

/** Clients of a {@link ReplicationSimulation}, which check what they are told. */
@NullMarked
interface Workload {

  /** Makes a request at random, without waiting for its answer. */
  void step();

  /** Checks what must hold whenever no fault is active. Time may pass. */
  default void checkWhenCalm() {}

  /** Checks the streams after the last fault. Time may pass. */
  void checkAtEnd();
}
