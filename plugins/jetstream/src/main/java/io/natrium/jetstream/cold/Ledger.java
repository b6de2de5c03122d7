package io.natrium.jetstream.cold;

import io.natrium.jetstream.cold.LedgerEntry.State;
import io.natrium.shared.log.Packed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The objects of a stream that are not in its catalog: uploads, and objects that wait for their
 * deletion. An entry is the proof that an object is the stream's own, and no chunk is deleted
 * without one. Owner: the shard.
 */
public final class Ledger {

  /** Heap that an entry takes, roughly. */
  private static final int ENTRY_BYTES = 200;

  private final Map<String, LedgerEntry> entries = new TreeMap<>();
  private Location location = Location.UNKNOWN;
  private boolean isStored;
  private long waitingBytes;
  private long changes;
  private long erasures;

  public Location location() {
    return location;
  }

  /** Whether records, checkpoints and snapshots have it, as they do from its first record on. */
  public boolean isStored() {
    return isStored;
  }

  /** A copy of the entries. */
  public List<LedgerEntry> entries() {
    return List.copyOf(entries.values());
  }

  /** The entries in one state. */
  public List<LedgerEntry> entries(State state) {
    return entries.values().stream().filter(entry -> entry.state() == state).toList();
  }

  /** The entry of an object. */
  public Optional<LedgerEntry> find(String name) {
    return Optional.ofNullable(entries.get(name));
  }

  /** Grows with each change of an entry. */
  public long changes() {
    return changes;
  }

  /** Grows with each erasure in the stream. */
  public long erasures() {
    return erasures;
  }

  long waitingBytes() {
    return waitingBytes;
  }

  long memory() {
    return (long) ENTRY_BYTES * entries.size();
  }

  /** Takes the change of a record. */
  public void apply(LedgerChange change) {
    isStored = true;
    switch (change.kind()) {
      case RESET -> {
        clear();
        location = change.location();
      }
      case LOCATE -> location = change.location();
      case ADD -> change.entries().forEach(this::add);
      case WAIT -> change.entries().forEach(this::beginWait);
      case REMOVE -> change.entries().forEach(entry -> remove(entry.name()));
    }
  }

  private void add(LedgerEntry entry) {
    if (!entries.containsKey(entry.name())) {
      put(entry);
    }
  }

  /** An upload may have been committed since the leader took it for abandoned. */
  private void beginWait(LedgerEntry entry) {
    find(entry.name())
        .filter(known -> known.state() != State.WAITING)
        .ifPresent(known -> put(known.in(State.WAITING, entry.since())));
  }

  void put(LedgerEntry entry) {
    remove(entry.name());
    entries.put(entry.name(), entry);
    waitingBytes += entry.state() == State.UPLOADING ? 0 : entry.bytes();
  }

  void remove(String name) {
    LedgerEntry gone = entries.remove(name);
    waitingBytes -= gone == null || gone.state() == State.UPLOADING ? 0 : gone.bytes();
    changes++;
  }

  /** Ends the wait of each object that may hold one of some messages. */
  public void erased(long first, long last) {
    entries.replaceAll((name, entry) -> entry.overlaps(first, last) ? entry.erased() : entry);
    erasures++;
    changes++;
  }

  void clear() {
    entries.clear();
    location = Location.UNKNOWN;
    waitingBytes = 0;
    changes++;
  }

  /** The stream has another lineage. See {@link #inherited}. */
  void inherit() {
    List<LedgerEntry> kept = inherited(entries());
    Location same = location.with("");
    clear();
    location = same;
    kept.forEach(this::put);
  }

  /**
   * What a copy or a new owner keeps of some entries. Each wait begins again. Uploads are left out,
   * because the former owner may have committed them.
   */
  public static List<LedgerEntry> inherited(List<LedgerEntry> former) {
    return former.stream()
        .filter(entry -> entry.state() != State.UPLOADING)
        .map(entry -> entry.in(State.DROPPED, 0))
        .toList();
  }

  void write(Packed to) {
    location.write(to);
    LedgerEntry.write(entries.values(), to);
  }

  void restore(Packed from) {
    isStored = true;
    location = Location.read(from);
    LedgerEntry.read(from).forEach(this::put);
  }
}
