package io.natrium.shared.log;

import io.natrium.spi.store.JournalProvider;

/** Kills a process that writes with the default journal. */
class ChronicleKillTest extends KillTest {

  @Override
  JournalProvider journals() {
    return new ChronicleProvider();
  }
}
