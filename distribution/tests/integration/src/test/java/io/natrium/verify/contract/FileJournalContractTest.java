package io.natrium.verify.contract;

import io.natrium.junit.contract.JournalContract;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.store.JournalProvider;

class FileJournalContractTest extends JournalContract {

  @Override
  protected JournalProvider provider() {
    return new FileJournals();
  }
}
