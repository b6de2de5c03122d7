package io.natrium.shared.log;

import io.natrium.spi.store.JournalProvider;

/** Lets the calls of the default journal fail. */
class ChronicleIoFaultSimulationTest extends IoFaultSimulationTest {

  @Override
  JournalProvider journals() {
    return new ChronicleProvider();
  }
}
