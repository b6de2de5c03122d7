package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Passes every call on to another journal. Threads: as {@link Journal} says. */
public class ForwardingJournal implements AdoptingJournal {

  private final Journal journal;

  public ForwardingJournal(Journal journal) {
    this.journal = journal;
  }

  @Override
  public List<Journal.Segment> segments() {
    return journal.segments();
  }

  @Override
  public long append(ByteBuffer batch) throws IOException {
    return journal.append(batch);
  }

  @Override
  public void allowWriteBehind(boolean isAllowed) {
    journal.allowWriteBehind(isAllowed);
  }

  @Override
  public void roll() throws IOException {
    journal.roll();
  }

  @Override
  public void force() throws IOException {
    journal.force();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    return journal.read(position, into);
  }

  @Override
  public void overwrite(long position, ByteBuffer with) throws IOException {
    journal.overwrite(position, with);
  }

  @Override
  public void delete(int segment) throws IOException {
    journal.delete(segment);
  }

  @Override
  public boolean adopt(String kind, Path folder, Journal.Segment segment) throws IOException {
    return journal instanceof AdoptingJournal adopting && adopting.adopt(kind, folder, segment);
  }

  @Override
  public boolean clear(int number, List<AdoptingJournal.Range> ranges) throws IOException {
    return journal instanceof AdoptingJournal adopting && adopting.clear(number, ranges);
  }

  @Override
  public void close() throws IOException {
    journal.close();
  }
}
