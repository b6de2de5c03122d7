package io.natrium.jetstream.cold;

import io.natrium.shared.log.Packed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * An object that a stream knows to be its own, and does not read.
 *
 * @param name behind the prefix of the stream
 * @param since when its upload or its wait began, in ns since 1970
 * @param hasErased whether it may hold an erased message, so that it must not wait
 */
public record LedgerEntry(String name, long bytes, State state, long since, boolean hasErased) {

  /** The order is part of the file format. */
  public enum State {
    /** Its upload has begun and is not committed. The object may not exist. */
    UPLOADING,
    /** The stream needs it no more, but the newest manifest may. */
    DROPPED,
    /** It is deleted when its time is up. */
    WAITING
  }

  /** The entry of an upload that begins. */
  public static LedgerEntry uploading(ChunkObject object, long now) {
    return new LedgerEntry(
        object.name(), object.descriptor().length(), State.UPLOADING, now, false);
  }

  /** The entry of a chunk that leaves its catalog. */
  public static LedgerEntry dropped(ChunkObject object, boolean hasErased) {
    return new LedgerEntry(
        object.name(), object.descriptor().length(), State.DROPPED, 0, hasErased);
  }

  /** The same object in another state. */
  public LedgerEntry in(State next, long time) {
    return new LedgerEntry(name, bytes, next, time, hasErased);
  }

  /** The same object, which must not wait. */
  public LedgerEntry erased() {
    return new LedgerEntry(name, bytes, state, since, true);
  }

  /** Whether it is a chunk that may hold one of some sequences. */
  public boolean overlaps(long first, long last) {
    return ChunkObject.overlaps(name, first, last);
  }

  /** Writes entries behind their count. */
  public static void write(Collection<LedgerEntry> entries, Packed to) {
    to.put(entries.size());
    for (LedgerEntry entry : entries) {
      to.putText(entry.name);
      to.put(entry.bytes);
      to.put(entry.state.ordinal());
      to.put(entry.since);
      to.putFlag(entry.hasErased);
    }
  }

  /** Reads what {@link #write} wrote. */
  public static List<LedgerEntry> read(Packed from) {
    State[] states = State.values();
    List<LedgerEntry> entries = new ArrayList<>();
    for (long left = from.get(); left > 0 && from.hasMore(); left--) {
      entries.add(
          new LedgerEntry(
              from.getText(),
              from.get(),
              states[from.getCount(states.length - 1)],
              from.get(),
              from.getFlag()));
    }
    return entries;
  }
}
