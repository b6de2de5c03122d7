package io.natrium.jetstream.host;

import io.natrium.shared.raft.Simulator;

/** What the simulated servers of one run share. Owner: the thread of the test. */
final class SimulatedWorld extends Simulator {

  final long seed;
  final Coverage coverage = new Coverage();

  /** How often a wall clock has stepped. */
  int clockSteps;

  final SimulatedBucket bucket = new SimulatedBucket(this);

  SimulatedWorld(long seed) {
    super(seed);
    this.seed = seed;
  }
}
