package io.natrium.jetstream.consumer;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;

/** A log in memory that stores, loses and forgets when the test says so. */
final class SimulatedLog implements RecordLog {

  /** A copy of a record. */
  record Copy(Record record) {

    static Copy of(Record from) {
      Record copy = new Record();
      copy.set(from.type(), from.stream(), from.sequence(), from.time());
      Message message = from.message().copy();
      copy.message().wrap(message.buffer()).subject(0, message.subjectLength());
      copy.message().headers(message.headerOffset(), message.headerLength());
      copy.message().payload(message.payloadOffset(), message.payloadLength());
      return new Copy(copy);
    }
  }

  /** What a recovery finds. */
  final List<Record> stored = new ArrayList<>();

  /** What was added and is not stored yet. */
  final List<Record> open = new ArrayList<>();

  /** Stores what was added, and returns it to be applied. */
  List<Record> store() {
    List<Record> batch = List.copyOf(open);
    stored.addAll(batch);
    open.clear();
    return batch;
  }

  /** Replaces what is stored by a checkpoint; what was added before it follows it. */
  void checkpoint(Runnable writing) {
    final List<Record> before = new ArrayList<>(open);
    writing.run();
    List<Record> states = new ArrayList<>(open.subList(before.size(), open.size()));
    open.clear();
    stored.clear();
    stored.addAll(states);
    open.addAll(before);
  }

  @Override
  public void recover(Applier applier) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void add(Record record) {
    open.add(Copy.of(record).record());
  }

  @Override
  public boolean isEmpty() {
    return open.isEmpty();
  }

  @Override
  public long waiting() {
    return 0;
  }

  @Override
  public void commit() {
    // the test stores
  }

  @Override
  public void read(long position, Record into) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void release(long position) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void erase(long position) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {
    // nothing to close
  }
}
