package io.natrium.shared.log;

import io.natrium.spi.store.JournalProvider;
import org.junit.jupiter.api.Tag;

/** Lets the calls of the default journal fail. */
@Tag("slow")
class ChronicleIoFaultSimulationTest extends IoFaultSimulationTest {

  @Override
  JournalProvider journals() {
    return new ChronicleProvider();
  }
}
