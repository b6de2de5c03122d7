package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Gives zeros for the pages that a disk cannot read, so that the checksums report them as damage.
 * Only an operator can know that such pages will not come back, so no server reads this way.
 */
public record SkippingJournals(JournalProvider journals) implements JournalProvider {

  private static final int PAGE = 4096;

  @Override
  public String kind() {
    return journals.kind();
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    return new Skipping(journals.open(directory, segmentSize));
  }

  private static final class Skipping extends ForwardingJournal {

    Skipping(Journal journal) {
      super(journal);
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      int start = into.position();
      try {
        return super.read(position, into);
      } catch (IOException unreadable) {
        into.position(start);
        readPages(position, into);
        return into.position() - start;
      }
    }

    private void readPages(long position, ByteBuffer into) {
      long at = position;
      while (into.hasRemaining()) {
        int length = (int) Math.min(PAGE - Journal.offset(at) % PAGE, into.remaining());
        int count = length;
        try {
          count = Math.max(0, super.read(at, into.slice(into.position(), length)));
          into.position(into.position() + count);
        } catch (IOException unreadable) {
          into.put(new byte[length]);
        }
        if (count < length) {
          return;
        }
        at += length;
      }
    }
  }
}
