package io.natrium.shared.log;

import io.natrium.spi.store.JournalProvider;
import org.junit.jupiter.api.Tag;

/** Kills a process that writes with the default journal. */
@Tag("slow")
class ChronicleKillTest extends KillTest {

  @Override
  JournalProvider journals() {
    return new ChronicleProvider();
  }
}
