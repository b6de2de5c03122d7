package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Passes every call on to another journal. Threads: as {@link Journal} says. */
public class ForwardingJournal implements Journal {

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
  public void close() throws IOException {
    journal.close();
  }
}
