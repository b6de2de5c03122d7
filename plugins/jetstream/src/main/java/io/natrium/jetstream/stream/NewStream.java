package io.natrium.jetstream.stream;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.config.Compression;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.Removal;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.List;

/** Writes the records of a stream into a store that no server uses. Belongs to one thread. */
public final class NewStream {

  private final NewStore store;
  private final long number;
  private final StreamState state;
  private final Record record = new Record();
  private final Removal removal = new Removal();
  private long last;
  private long count;

  /**
   * Writes the configuration.
   *
   * @param number of the stream in the store, from 1 on
   * @param created in ns since 1970
   */
  public NewStream(NewStore store, long number, String account, long created, StreamConfig config)
      throws IOException {
    this.store = store;
    this.number = number;
    state = StreamState.of(account, created, config);
    last = state.last();
    store.add(state.write(record, number, 0, created));
  }

  /** Writes a message behind the others. Its time is in ns since 1970. */
  public void message(long sequence, long time, Message message) throws IOException {
    if (sequence <= last) {
      throw new IOException("message " + sequence + " is before the first sequence of the stream");
    }
    skipTo(sequence - 1);
    record.set(RecordType.MESSAGE, number, sequence, time).with(message);
    record.compress(state.config().compression() == Compression.S2);
    store.add(record);
    last = sequence;
    count++;
  }

  /**
   * Writes where the stream's objects are and which of them it will delete, before its archived
   * chunks.
   */
  public void archive(Lineage lineage, Location location, List<LedgerEntry> entries)
      throws IOException {
    store.add(ArchiveRecord.lineage(number, 0, lineage));
    for (LedgerChange change : LedgerChange.snapshot(location, entries)) {
      store.add(change.record(number, 0));
    }
  }

  /** Writes an archived chunk. */
  public void chunk(String prefix, ChunkState chunk, byte[] footer) throws IOException {
    store.add(ArchiveRecord.chunk(number, prefix, chunk, footer));
    store.add(Catalog.footerRecord(number, chunk.object(), footer));
    last = Math.max(last, chunk.object().descriptor().last());
    count += chunk.live();
  }

  /** Has the stream go on behind a sequence. */
  public void skipTo(long sequence) throws IOException {
    if (sequence > last) {
      store.add(removal.begin().add(last + 1, sequence).finish(record, number, 0, state.created()));
      last = sequence;
    }
  }

  /** Writes how far a source is copied. Later copies in the stream supersede it. */
  public void source(String name, SourcePosition position) throws IOException {
    byte[] positions = SourcePositions.of(name, position);
    StreamState noted = StreamState.of(state.account(), state.created(), state.config(), positions);
    store.add(noted.write(record, number, 0, state.created()));
  }

  /** Writes another configuration, which holds for the messages after those that were written. */
  public void configure(StreamConfig config) throws IOException {
    StreamState changed = StreamState.of(state.account(), state.created(), config);
    store.add(changed.write(record, number, 0, state.created()));
  }

  /** Number of messages that were written. */
  public long count() {
    return count;
  }
}
