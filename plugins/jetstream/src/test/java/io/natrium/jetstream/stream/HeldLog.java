package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.memory.MemoryLog;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A log whose disk is as slow as a test wants: records are applied, or rejected, when it says. */
public final class HeldLog implements RecordLog {

  private MemoryLog log = new MemoryLog(1 << 30);
  private final List<Record> held = new ArrayList<>();
  private Applier applier;

  /** Whether it caches only the message that was loaded last, and fails other reads. */
  boolean isCold;

  private long cached = -1;
  private Runnable load;

  /** Ends the load that has begun; false if there is none. */
  boolean endLoad() {
    Runnable ending = load;
    load = null;
    if (ending != null) {
      ending.run();
    }
    return ending != null;
  }

  @Override
  public boolean load(long position, Runnable whenLoaded) {
    if (isCold && position != cached) {
      load =
          () -> {
            cached = position;
            whenLoaded.run();
          };
    }
    return !isCold || position == cached;
  }

  /** Has everything stored that was added. */
  public void store() {
    List<Record> stored = List.copyOf(held);
    held.clear();
    stored.forEach(log::add);
    log.commit();
  }

  /** Has everything rejected that was added. */
  public void reject() {
    held.clear();
    applier.rejected(new IOException("No space left on device"), false);
  }

  @Override
  public void recover(Applier receiver) {
    applier = receiver;
    log.recover(receiver);
    log.dropCheckpoint();
  }

  /** Gives the following records to another applier, and forgets the stored ones. */
  void redirect(Applier receiver) {
    log = new MemoryLog(1 << 30);
    recover(receiver);
  }

  /** Has the next recovery take what was added as its checkpoint. */
  void reopen() {
    held.forEach(log::add);
    held.clear();
    log = new MemoryLog(1 << 30, log.blocks());
  }

  @Override
  public void add(Record record) {
    Message from = record.message().copy();
    Record copy =
        new Record().set(record.type(), record.stream(), record.sequence(), record.time());
    copy.message().wrap(from.buffer()).subject(from.subjectOffset(), from.subjectLength());
    copy.message().headers(from.headerOffset(), from.headerLength());
    copy.message().payload(from.payloadOffset(), from.payloadLength());
    held.add(copy);
  }

  @Override
  public boolean isEmpty() {
    return held.isEmpty();
  }

  @Override
  public long waiting() {
    return held.size();
  }

  @Override
  public void commit() {
    // when the test says
  }

  @Override
  public void read(long position, Record into) {
    assertTrue(!isCold || position == cached, "a read would block");
    log.read(position, into);
  }

  @Override
  public void release(long position) {
    log.release(position);
  }

  @Override
  public void erase(long position) {
    log.erase(position);
  }

  @Override
  public void close() {
    store();
  }
}
