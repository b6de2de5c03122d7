package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.index.BlockingIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.ChunkSubjects;
import java.io.IOException;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the messages of archived chunks their positions in the index of a stream. Reads local
 * indexes at most, never an archive. Owner: the shard.
 */
@NullMarked
public final class ArchivedMessages {
  private final StreamMessages messages;
  private final Catalog catalog;
  private final ObjLongConsumer<Record> restorer;
  private final Record record = new Record();
  private final Entry entry = new Entry();

  /**
   * Begins.
   *
   * @param restorer adds a message to the stream, as from a checkpoint
   */
  public ArchivedMessages(StreamMessages messages, ObjLongConsumer<Record> restorer) {
    this.messages = messages;
    this.restorer = restorer;
    catalog = messages.catalog();
  }

  /** Takes a change of the ledger. An upload may have read a message before that was erased. */
  public void change(LedgerChange change) {
    List<LedgerEntry> entries =
        change.entries().stream()
            .map(
                it ->
                    it.state() == LedgerEntry.State.UPLOADING && overlapsErased(it)
                        ? it.erased()
                        : it)
            .toList();
    catalog.ledger().apply(new LedgerChange(change.kind(), change.location(), entries));
  }

  private boolean overlapsErased(LedgerEntry upload) {
    for (Ranges.Cursor erased = messages.erased().cursor(); erased.next(); ) {
      if (upload.overlaps(erased.first(), erased.last())) {
        return true;
      }
    }
    return false;
  }

  /** Takes an upload: its messages move there, unless they have been removed since. */
  public void commit(ChunkState state, byte[] footer) throws IOException {
    if (!catalog.byId().containsKey(state.object().id())) { // else the record is a second copy
      boolean isSuspect =
          catalog.ledger().find(state.object().name()).filter(LedgerEntry::hasErased).isPresent();
      move(catalog.add(state, footer), footer, false, isSuspect);
    }
  }

  /** Takes a chunk of a snapshot or of a manifest, and adds the messages that the stream lacks. */
  public void adopt(ChunkState state, byte[] footer) throws IOException {
    ArchivedChunk known = catalog.byId().get(state.object().id());
    if (known != null) {
      removeAll(known); // it is sent again because damage has taken one of its messages here
    }
    ArchivedChunk chunk = catalog.add(state, footer);
    ChunkDescriptor sealed = chunk.descriptor();
    long lastDate =
        sealed.last() > messages.lastSequence() ? noteDates(chunk, footer) : messages.lastTime();
    long next = messages.blocking().nextSequence(sealed.first());
    if (next == 0 || next > sealed.last()) {
      restore(chunk, footer);
    } else {
      move(chunk, footer, true, false);
    }
    long last = Math.max(messages.lastSequence(), sealed.last());
    messages.restored(0, last, lastDate, 0);
  }

  /** A manifest does not say where dates step back. Returns the last date. */
  private long noteDates(ArchivedChunk chunk, byte[] footer) throws IOException {
    Timeline timeline = messages.timeline();
    for (ChunkIndex.Cursor at = chunk.object().reader(footer).index(message -> false).cursor();
        at.next(); ) {
      long back = timeline.lastDate() - at.time();
      boolean isRounded = back > 0 && back < TimeSearch.INDEX_TICK;
      timeline.arrived(at.sequence(), isRounded ? timeline.lastDate() : at.time(), () -> false);
    }
    return timeline.lastDate();
  }

  /** Removes the messages of a chunk from the stream. */
  public void removeAll(ArchivedChunk chunk) {
    long from = chunk.descriptor().first();
    while (chunk.live() > 0
        && messages.blocking().next(from, entry)
        && entry.sequence <= chunk.descriptor().last()) {
      from = entry.sequence + 1;
      if (chunk.holds(entry.position)) {
        messages.remove(entry.sequence, false);
      }
    }
  }

  /** Adds the live messages of a chunk, of which the stream has none. */
  public void restore(ArchivedChunk chunk, byte[] footer) throws IOException {
    ChunkReader reader = chunk.object().reader(footer);
    ChunkSubjects subjects = chunk.live() == chunk.descriptor().count() ? reader.subjects() : null;
    if (subjects == null) {
      subjects = reader.index(message -> false).subjects(chunk::isLive);
    }
    long before = messages.bytes();
    if (!subjects.hasKeptHeaders() && messages.pages().takesAnywhere(chunk)) {
      messages.restore(chunk, subjects);
    } else {
      for (ChunkIndex.Cursor at = reader.index(message -> false).cursor(); at.next(); ) {
        if (chunk.isLive(at.ordinal())) {
          insert(chunk, at);
        }
      }
      messages.pages().sealed(chunk);
    }
    catalog.count(chunk, messages.bytes() - before);
  }

  /**
   * Reports the messages of a chunk as lost. Where its sequences have gaps, only its footer could
   * tell them from removed ones.
   */
  public void lose(ChunkState chunk) {
    ChunkDescriptor lost = chunk.object().descriptor();
    if (!lost.hasGaps()) {
      for (int ordinal = 0; ordinal < lost.count(); ordinal++) {
        if (!chunk.released().get(ordinal)) {
          messages.losses().add(lost.first() + ordinal, lost.first() + ordinal);
        }
      }
      return;
    }
    BlockingIndex index = messages.blocking();
    index.order();
    for (long from = lost.first(); from <= lost.last(); ) {
      long present = index.nextSequence(from);
      long to = present == 0 ? lost.last() : Math.min(lost.last(), present - 1);
      if (from <= to) {
        messages.losses().add(from, to);
      }
      from = to + 2;
    }
  }

  private void insert(ArchivedChunk chunk, ChunkIndex.Cursor at) {
    at.describe(record.set(RecordType.MESSAGE, 0, at.sequence(), at.time()).message());
    restorer.accept(record, chunk.position(at.ordinal(), at.length()));
  }

  /** With {@code isSuspect}, an erasure came during the upload, and any missing message counts. */
  private void move(ArchivedChunk chunk, byte[] footer, boolean adds, boolean isSuspect)
      throws IOException {
    ChunkIndex index = chunk.object().reader(footer).index(message -> false);
    for (ChunkIndex.Cursor at = index.cursor(); at.next(); ) {
      if (!chunk.isLive(at.ordinal())) {
        continue;
      }
      if (messages.blocking().get(at.sequence(), entry)) {
        if (Catalog.holds(entry.position)) {
          catalog.count(catalog.at(entry.position), -entry.size);
        }
        messages.move(at.sequence(), chunk.position(at.ordinal(), at.length()));
        messages.release(entry.position);
        catalog.count(chunk, entry.size);
      } else if (adds) {
        insert(chunk, at);
        catalog.count(chunk, messages.size(record.message()));
      } else {
        if (isSuspect || messages.erased().contains(at.sequence())) {
          chunk.erased();
        }
        chunk.release(at.ordinal());
        continue;
      }
      if (!messages.losses().isEmpty()) {
        messages.losses().remove(at.sequence());
      }
    }
    messages.pages().archived(chunk);
  }
}
