package io.natrium.jetstream.cold;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import java.util.ArrayList;
import java.util.List;

/** A change of a {@link Ledger}, as a record has it. Applying it twice in a row does no harm. */
public record LedgerChange(Kind kind, Location location, List<LedgerEntry> entries) {

  private static final int MAX_ENTRIES = 512;

  /** The order is part of the file format: add at the end. */
  public enum Kind {
    /** Sets the location and removes all entries. A snapshot begins with it. */
    RESET,
    /** Sets the location. */
    LOCATE,
    /** Adds the entries that the ledger lacks. */
    ADD,
    /** Starts the wait of those entries that the ledger still has. */
    WAIT,
    /** Removes entries whose objects are gone. */
    REMOVE
  }

  /** A change of the location. */
  public static LedgerChange locate(Location location) {
    return new LedgerChange(Kind.LOCATE, location, List.of());
  }

  /** As many changes as the entries need, so that each fits into a record. */
  public static List<LedgerChange> of(Kind kind, List<LedgerEntry> entries) {
    List<LedgerChange> changes = new ArrayList<>();
    for (int at = 0; at < entries.size(); at += MAX_ENTRIES) {
      changes.add(
          new LedgerChange(
              kind,
              Location.UNKNOWN,
              entries.subList(at, Math.min(entries.size(), at + MAX_ENTRIES))));
    }
    return changes;
  }

  /** The changes that turn any ledger into one with this content. */
  public static List<LedgerChange> snapshot(Location location, List<LedgerEntry> entries) {
    List<LedgerChange> changes = of(Kind.ADD, entries);
    changes.add(0, new LedgerChange(Kind.RESET, location, List.of()));
    return changes;
  }

  /** Makes its record. */
  public Record record(long stream, long ticket) {
    Packed to = new Packed();
    to.put(kind.ordinal());
    location.write(to);
    LedgerEntry.write(entries, to);
    return to.asPayload(new Record().set(RecordType.ARCHIVE_LEDGER, stream, ticket, 0));
  }

  /** Reads its record. */
  public static LedgerChange read(Record record) {
    Packed from = Packed.payloadOf(record);
    Kind kind = Kind.values()[from.getCount(Kind.values().length - 1)];
    return new LedgerChange(kind, Location.read(from), LedgerEntry.read(from));
  }
}
