package io.natrium.verify.contract;

import io.natrium.junit.contract.JournalContract;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.store.JournalProvider;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class FileJournalContractTest extends JournalContract {

  @Override
  protected JournalProvider provider() {
    return new FileJournals();
  }
}
