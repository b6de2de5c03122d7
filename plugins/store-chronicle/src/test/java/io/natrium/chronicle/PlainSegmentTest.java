package io.natrium.chronicle;

import io.natrium.junit.contract.JournalContract;
import io.natrium.spi.store.JournalProvider;

/** A journal whose library is never loaded keeps the contract too. */
class PlainSegmentTest extends JournalContract {

  private final ChronicleJournals provider = new ChronicleJournals(never -> {}, true);

  @Override
  protected JournalProvider provider() {
    return provider;
  }
}
