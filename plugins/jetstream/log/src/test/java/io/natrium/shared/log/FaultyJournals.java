package io.natrium.shared.log;

import io.natrium.shared.log.journal.AdoptingJournal;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Journals of another kind whose calls fail when a test says so. Thread: any. */
public final class FaultyJournals implements JournalProvider {

  /** What can go wrong. */
  public enum Fault {
    OPEN,
    APPEND,
    ROLL,
    FORCE,
    READ,
    /** A read reports success with a wrong byte, but never twice in a row on one thread. */
    GARBLED_READ,
    OVERWRITE,
    DELETE
  }

  /** The calls of one kind fail, once some have passed. */
  private record Plan(Fault fault, AtomicInteger calls, int from, int until) {}

  private final JournalProvider journals;
  private final AtomicInteger injected = new AtomicInteger();
  private final Set<Thread> garbled = ConcurrentHashMap.newKeySet();
  private volatile Plan plan;

  public FaultyJournals(JournalProvider journals) {
    this.journals = journals;
  }

  /** Chunk files that fail together with the journals. */
  public JournalProvider chunks() {
    return new JournalProvider() {
      @Override
      public String kind() {
        return "faulty chunks";
      }

      @Override
      public Journal open(Path directory, long segmentSize) throws IOException {
        return FaultyJournals.this.open(new ChunkJournals(), directory, segmentSize);
      }
    };
  }

  /** Lets all calls of a kind fail from now on. */
  public void fail(Fault fault) {
    fail(fault, 0, Integer.MAX_VALUE);
  }

  /** Lets a number of calls of a kind pass, and the next ones fail. */
  void fail(Fault fault, int passing, int failing) {
    plan = new Plan(fault, new AtomicInteger(), passing, passing + failing);
  }

  public void heal() {
    plan = null;
  }

  /** How many calls have failed. */
  public int injected() {
    return injected.get();
  }

  private boolean strikes(Fault fault) {
    Plan now = plan;
    if (now == null || now.fault() != fault) {
      return false;
    }
    int call = now.calls().getAndIncrement();
    boolean isHit = call >= now.from() && call < now.until();
    injected.addAndGet(isHit ? 1 : 0);
    return isHit;
  }

  private void check(Fault fault) throws IOException {
    if (strikes(fault)) {
      throw new IOException("Input/output error in " + fault);
    }
  }

  @Override
  public String kind() {
    return "faulty";
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    return open(journals, directory, segmentSize);
  }

  private Journal open(JournalProvider kind, Path directory, long segmentSize) throws IOException {
    check(Fault.OPEN);
    return new ForwardingJournal(kind.open(directory, segmentSize)) {
      @Override
      public long append(ByteBuffer batch) throws IOException {
        check(Fault.APPEND);
        return super.append(batch);
      }

      @Override
      public void roll() throws IOException {
        check(Fault.ROLL);
        super.roll();
      }

      @Override
      public void force() throws IOException {
        check(Fault.FORCE);
        super.force();
      }

      @Override
      public int read(long position, ByteBuffer into) throws IOException {
        check(Fault.READ);
        int start = into.position();
        int count = super.read(position, into);
        if (!garbled.remove(Thread.currentThread()) && count > 0 && strikes(Fault.GARBLED_READ)) {
          garbled.add(Thread.currentThread());
          int at = start + new Random(position + injected.get()).nextInt(count);
          into.put(at, (byte) ~into.get(at));
        }
        return count;
      }

      @Override
      public void overwrite(long position, ByteBuffer with) throws IOException {
        check(Fault.OVERWRITE);
        super.overwrite(position, with);
      }

      @Override
      public boolean adopt(String itsKind, Path folder, Journal.Segment segment)
          throws IOException {
        check(Fault.ROLL);
        return super.adopt(journals.kind(), folder, segment);
      }

      @Override
      public boolean clear(int number, List<AdoptingJournal.Range> ranges) throws IOException {
        check(Fault.OVERWRITE);
        return super.clear(number, ranges);
      }

      @Override
      public void delete(int segment) throws IOException {
        check(Fault.DELETE);
        super.delete(segment);
      }
    };
  }
}
