package io.natrium.jetstream.cold;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.Spans;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archived chunks of a stream. They come and go while records are applied, so all replicas and
 * every recovery have the same. A footer waits on the heap, and in checkpoints, until it is stored
 * as a message of the stream's second {@link ShadowStream}. Owner: the shard.
 */
public final class Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /** No position of a log has this bit. */
  private static final long ARCHIVED = 1L << 62;

  private static final int ORDINAL_BITS = 16;
  private static final long SECOND = 1_000_000_000;

  /** Heap that a chunk takes here, roughly. */
  private static final int CHUNK_BYTES = 700;

  /** Begins a checkpoint that has a ledger. One without begins with a prefix. */
  private static final String WITH_LEDGER = "ledger";

  /** Takes a chunk of a checkpoint, whose messages the stream does not have yet. */
  @FunctionalInterface
  public interface Restorer {
    void restore(ArchivedChunk chunk, byte[] footer) throws IOException;
  }

  final RecordLog log;
  private final long shadow;
  private final List<@Nullable ArchivedChunk> slots = new ArrayList<>(0);
  private final ArrayDeque<Integer> freeSlots = new ArrayDeque<>(0);
  private final NavigableMap<Long, ArchivedChunk> byId = new TreeMap<>();
  private final NavigableSet<ArchivedChunk> ordered = new TreeSet<>(Catalog::compare);
  private final Set<ArchivedChunk> withoutStoredFooter = new LinkedHashSet<>();

  /** What is wrong with the objects that are missing or damaged, as far as this server knows. */
  private final Map<ArchivedChunk, String> damaged = new LinkedHashMap<>();

  /** While a checkpoint is restored: the positions of the footers by the ids of their chunks. */
  private final Map<Long, Long> restoredFooters = new HashMap<>();

  private final Ledger ledger = new Ledger();
  private Lineage lineage = Lineage.NONE;
  private @Nullable ColdReads reads;
  private @Nullable Upkeep upkeep;
  private Runnable onFooter = () -> {};
  private long through;
  private long bytes;
  private long storedBytes;
  private long footerBytes;
  private long changes;

  /** Begins without chunks. */
  public Catalog(RecordLog log, long stream) {
    this.log = log;
    shadow = ShadowStream.footersOf(stream);
  }

  /** Whether a position is that of an archived message. */
  public static boolean holds(long position) {
    return position >= ARCHIVED;
  }

  static long position(int slot, int ordinal) {
    return ARCHIVED | (long) slot << ORDINAL_BITS | ordinal;
  }

  static int slot(long position) {
    return (int) (position >>> ORDINAL_BITS);
  }

  static int ordinal(long position) {
    return (int) position & (1 << ORDINAL_BITS) - 1;
  }

  /**
   * Connects it with the archives, before any record is applied.
   *
   * @param wake has {@link #maintain} called soon
   */
  public void connect(ColdReads ofShard, Runnable wake) {
    reads = ofShard;
    onFooter = wake;
  }

  ColdReads reads() {
    return Objects.requireNonNull(reads, "The shard has no archives");
  }

  /** Sets who looks after the archive while this server leads the stream; null for nobody. */
  public void upkeep(@Nullable Upkeep leader) {
    upkeep = leader;
  }

  public Lineage lineage() {
    return lineage;
  }

  /** Takes a lineage from a record. */
  public void lineage(Lineage changed) {
    lineage = changed;
  }

  /** Takes a lineage that does not go on from the present one. */
  public void replaceLineage(Lineage other) {
    if (other.prefix().equals(lineage.prefix())) {
      ledger.inherit();
    } else {
      ledger.clear();
    }
    lineage = other;
  }

  public Ledger ledger() {
    return ledger;
  }

  /** The name that the archive of an object has now. */
  public String archiveOf(ChunkObject object) {
    return storedArchive().isEmpty() ? object.archive() : storedArchive();
  }

  private String storedArchive() {
    return ledger.isStored() ? ledger.location().archive() : "";
  }

  /** The name of the archive that has the objects; empty if there are none. */
  public String archive() {
    if (!ordered.isEmpty()) {
      return archiveOf(ordered.first().object());
    }
    List<String> used = lineage.archives();
    return !storedArchive().isEmpty() || used.isEmpty()
        ? storedArchive()
        : used.get(used.size() - 1);
  }

  /** Whether a name behind the prefix is that of one of the chunks. */
  public boolean has(String name) {
    ArchivedChunk chunk = byId.get(ChunkObject.idIn(name));
    return chunk != null && chunk.object().name().equals(name);
  }

  /** The highest sequence that was ever archived. */
  public long through() {
    return through;
  }

  /** What the archived messages count for the limits of the stream. */
  public long bytes() {
    return bytes;
  }

  /** What stays on this server of all bytes of the stream: the other messages, and the footers. */
  public long localOf(long allBytes) {
    return allBytes - bytes + footerBytes;
  }

  /** Bytes of heap, roughly. */
  public long memory() {
    return (long) CHUNK_BYTES * byId.size() + ledger.memory();
  }

  /** Grows with each change of the chunks. */
  public long changes() {
    return changes;
  }

  /** The chunks by their first sequences. Only for reading. */
  public NavigableSet<ArchivedChunk> chunks() {
    return ordered;
  }

  /** The chunks by their ids. Only for reading. */
  public NavigableMap<Long, ArchivedChunk> byId() {
    return byId;
  }

  /** The chunk of an archived message. */
  public ArchivedChunk at(long position) {
    return Objects.requireNonNull(slots.get(slot(position)));
  }

  /**
   * Adds a chunk with a new id. The caller gives its messages their positions, or releases them.
   */
  public ArchivedChunk add(ChunkState state, byte[] footer) throws IOException {
    ArchivedChunk chunk = place(state, footer);
    keepFooter(chunk, footer);
    return chunk;
  }

  private ArchivedChunk place(ChunkState state, byte[] footer) throws IOException {
    ChunkObject object = state.object();
    Spans spans = new Spans(object.descriptor(), object.reader(footer).table());
    if (freeSlots.isEmpty()) {
      freeSlots.add(slots.size());
      slots.add(null);
    }
    ArchivedChunk chunk = new ArchivedChunk(this, freeSlots.remove(), state, spans);
    slots.set(chunk.slot, chunk);
    byId.put(object.id(), chunk);
    ledger.remove(object.name());
    ordered.add(chunk);
    through = Math.max(through, object.descriptor().last());
    storedBytes += object.descriptor().length();
    footerBytes += object.footerLength();
    changes++;
    return chunk;
  }

  /** Counts what messages of a chunk count for the limits; negative for those that leave it. */
  public void count(ArchivedChunk chunk, long more) {
    chunk.bytes += more;
    bytes += more;
  }

  /** Says that an archived message is gone, or has moved to another chunk. */
  public void release(long position) {
    at(position).release(ordinal(position));
  }

  /** Has every object replaced or deleted at once that may hold a message which is gone. */
  public void eraseRemoved() {
    ledger.erased(1, Long.MAX_VALUE);
    for (ArchivedChunk chunk : ordered) {
      if (chunk.live() < chunk.descriptor().count()) {
        chunk.erased();
      }
    }
  }

  /** Whether the archive may still have an object with an erased message. */
  public boolean holdsErased() {
    return ordered.stream().anyMatch(ArchivedChunk::hasErased)
        || ledger.entries().stream().anyMatch(LedgerEntry::hasErased);
  }

  void changed(ArchivedChunk chunk) {
    changes++;
    if (chunk.live() == 0 && byId.remove(chunk.object().id(), chunk)) {
      ordered.remove(chunk);
      withoutStoredFooter.remove(chunk);
      damaged.remove(chunk);
      slots.set(chunk.slot, null);
      freeSlots.add(chunk.slot);
      count(chunk, -chunk.bytes);
      storedBytes -= chunk.descriptor().length();
      footerBytes -= chunk.object().footerLength();
      chunk.footer = null;
      moveFooter(chunk, -1);
      ledger.put(LedgerEntry.dropped(chunk.object(), chunk.hasErased()));
    }
  }

  // ---- reading

  /** Prepares {@link #read}, as {@link RecordLog#load} does. */
  public boolean load(long position, Runnable whenLoaded) {
    return reads().load(this, position, whenLoaded);
  }

  /** Whether {@link #read} will find an archived message in the cache. */
  public boolean isCached(long position) {
    return reads().isCached(at(position), ordinal(position));
  }

  /** Reads an archived message, and never waits; false unless it is loaded. */
  public boolean read(long position, Record into) {
    into.set(RecordType.MESSAGE, ShadowStream.owner(shadow), 0, 0);
    return reads().read(this, position, into);
  }

  /** The exact time of an archived message if it is the first of its chunk, else 0. */
  public long timeIfFirst(long position) {
    return ordinal(position) == 0 ? at(position).object().firstTime() : 0;
  }

  /** Notes that an object is missing or damaged. */
  public void damaged(ArchivedChunk chunk, String problem) {
    if (chunk.live() > 0 && damaged.put(chunk, problem) == null) {
      LOG.error(
          "Messages {} to {} cannot be read from archive {}: {}",
          chunk.descriptor().first(),
          chunk.descriptor().last(),
          archiveOf(chunk.object()),
          problem);
    }
  }

  /** Notes that an object is missing, or has at most so many bytes. */
  public void cutOff(ArchivedChunk chunk, String name, long maxLength) {
    chunk.cutAt = maxLength;
    damaged(chunk, Buckets.missing(name));
  }

  /** Takes {@link #damaged} back if it was for this problem. */
  public void mended(ArchivedChunk chunk, String problem) {
    damaged.remove(chunk, problem);
  }

  /** Whether the object of a chunk is known to be missing or damaged. */
  public boolean isDamaged(ArchivedChunk chunk) {
    return damaged.containsKey(chunk);
  }

  boolean hasDamage() {
    return !damaged.isEmpty();
  }

  /**
   * What there is to say of the archive; empty if the stream does without one.
   *
   * @param allBytes of all messages of the stream
   */
  public Optional<ArchiveStatus> status(long allBytes) {
    Upkeep.Progress progress = upkeep == null ? Upkeep.Progress.NONE : upkeep.progress();
    if (byId.isEmpty() && progress.archive().isEmpty()) {
      return Optional.empty();
    }
    String damage = damaged.isEmpty() ? "" : damaged.values().iterator().next();
    return Optional.of(
        new ArchiveStatus(
            allBytes - bytes,
            bytes,
            storedBytes,
            ledger.waitingBytes(),
            byId.size(),
            progress,
            damage));
  }

  // ---- footers and checkpoints

  void keepFooter(ArchivedChunk chunk, byte[] footer) {
    chunk.footer = footer;
    withoutStoredFooter.add(chunk);
    onFooter.run();
  }

  private void moveFooter(ArchivedChunk chunk, long position) {
    if (chunk.footerPosition >= 0 && chunk.hasErased()) {
      log.erase(chunk.footerPosition); // it has the subjects
    } else if (chunk.footerPosition >= 0) {
      log.release(chunk.footerPosition);
    }
    chunk.footerPosition = position;
  }

  /** Adds records of the footers that the log lacks; returns when to call it again. */
  public long maintain(long now) {
    if (withoutStoredFooter.isEmpty()) {
      return Long.MAX_VALUE;
    }
    for (ArchivedChunk chunk : withoutStoredFooter) {
      if (chunk.footer != null && !chunk.isWriting && !log.isFull()) {
        chunk.isWriting = true;
        log.add(footerRecord(ShadowStream.owner(shadow), chunk.object(), chunk.footer));
      }
    }
    return now + SECOND;
  }

  /** Makes the record that stores a footer. */
  public static Record footerRecord(long stream, ChunkObject object, byte[] footer) {
    Record record = new Record();
    record.set(RecordType.MESSAGE, ShadowStream.footersOf(stream), object.id(), object.firstTime());
    record.message().wrap(footer).subject(0, 0).headers(0, 0).payload(0, footer.length);
    record.async(true); // a recovery has the footer without it
    return record;
  }

  /** Takes the record of a footer. */
  public void footerStored(long id, long position) {
    ArchivedChunk chunk = byId.get(id);
    if (chunk == null) {
      log.release(position);
    } else {
      moveFooter(chunk, position);
      chunk.footer = null;
      chunk.isWriting = false;
      withoutStoredFooter.remove(chunk);
    }
  }

  /** A footer has moved within the log. */
  public void footerMoved(long id, long from, long to) {
    ArchivedChunk chunk = byId.get(id);
    if (chunk != null && chunk.footerPosition == from) {
      chunk.footerPosition = to;
    }
  }

  /** Nothing that was added to the log and not applied is stored. */
  public void rejected() {
    withoutStoredFooter.forEach(chunk -> chunk.isWriting = false);
  }

  /** What a checkpoint has; nothing for a stream that has never used an archive. */
  public byte[] checkpoint() {
    Packed to = new Packed();
    if (ledger.isStored()) {
      to.putText(WITH_LEDGER);
      ledger.write(to);
    }
    if (lineage.exists() || !byId.isEmpty()) {
      lineage.write(to);
      to.put(through);
      for (ArchivedChunk chunk : ordered) {
        chunk.state().write(to);
        to.put(chunk.footer == null ? new byte[0] : chunk.footer);
      }
    }
    return to.toArray();
  }

  /** Takes a footer that was there at the last checkpoint. */
  public void restoreFooter(long id, long position) {
    Long former = restoredFooters.put(id, position);
    if (former != null) {
      log.release(former);
    }
  }

  /**
   * Takes a {@link #checkpoint}, after its footers. Blocks; on the archive only for a footer that
   * damage has taken.
   *
   * @return the chunks whose footer is lost both here and in the archive
   * @throws IOException if a footer cannot be read at the moment
   */
  public List<ChunkState> restore(byte[] checkpoint, Restorer restorer) throws IOException {
    List<ChunkState> lost = new ArrayList<>();
    Packed from = new Packed(checkpoint, 0, checkpoint.length);
    if (from.getText().equals(WITH_LEDGER)) {
      ledger.restore(from);
    } else {
      from = new Packed(checkpoint, 0, checkpoint.length);
    }
    if (from.hasMore()) {
      lineage = Lineage.read(from);
      through = from.get();
    }
    while (from.hasMore()) {
      ChunkState state = ChunkState.read(from);
      byte[] carried = from.getBlock();
      Long position = restoredFooters.get(state.object().id());
      Optional<byte[]> stored =
          carried.length > 0 || position == null ? Optional.empty() : readFooter(position);
      byte[] footer =
          stored.isPresent() ? stored.get() : carried.length > 0 ? carried : fetch(state.object());
      if (footer.length > 0) {
        ArchivedChunk chunk = place(state, footer);
        if (stored.isPresent() && position != null) {
          restoredFooters.remove(state.object().id());
          chunk.footerPosition = position;
        } else {
          keepFooter(chunk, footer);
        }
        restorer.restore(chunk, footer);
      } else {
        lost.add(state);
      }
    }
    restoredFooters.values().forEach(log::release);
    restoredFooters.clear();
    return lost;
  }

  private Optional<byte[]> readFooter(long position) throws IOException {
    try {
      return Optional.of(log.copy(position).message().payload());
    } catch (CorruptRecordException damage) {
      return Optional.empty(); // fetch reports it
    }
  }

  /** No bytes if the archive has lost the footer too. */
  private byte[] fetch(ChunkObject object) throws IOException {
    LOG.warn("The local footer of {} is damaged, and is fetched again", object.name());
    try {
      return object.fetchFooter(reads().buckets(), archiveOf(object), lineage.prefix()).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof DamagedObjectException lost) {
        LOG.error("The messages of an archived chunk are lost: {}", lost.getMessage());
        return new byte[0];
      }
      throw new IOException(
          "Damage has taken the footer of an archived chunk, and " + Buckets.describe(e), e);
    }
  }

  /** The class cache cannot hold the lambdas of Comparator's factories, which are slow to link. */
  private static int compare(ArchivedChunk a, ArchivedChunk b) {
    int bySequence = Long.compare(a.descriptor().first(), b.descriptor().first());
    return bySequence != 0 ? bySequence : Integer.compare(a.slot, b.slot);
  }
}
