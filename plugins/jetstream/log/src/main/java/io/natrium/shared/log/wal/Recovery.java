package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.BatchReader;
import io.natrium.shared.log.format.CheckpointTypes;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.shared.log.format.SegmentInput;
import io.natrium.shared.log.loss.Damage;
import io.natrium.shared.log.loss.Damage.Extent;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a log back to where it was. It restores the last checkpoint, and applies what came after
 * it.
 *
 * <p>Damage below the last batch that was on stable storage is loss: it is reported, and the rest
 * is applied. Above it, it ends the log, since nobody was promised more. Batches that do not count
 * are cleared, so that from then on each batch in a segment counts. A failed read is not damage: it
 * ends the recovery with an exception.
 */
public final class Recovery {

  /** Takes the records as they are stored. The methods are those of {@link RecordLog.Applier}. */
  public interface Receiver {
    void restore(Record stored, long position);

    /** Takes a chunk with live messages, before the messages of the segments. */
    void restore(Chunk chunk) throws IOException;

    void apply(Record stored, long position);

    default void restored(boolean isWhole) {}

    default void lost() {}
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;

  private final ReturningFiles returning;
  private final Record record = new Record();
  private final DamageSurvey survey = new DamageSurvey();

  /** Where the records of the checkpoint are, and all later ones. */
  private List<Journal.Segment> recent = List.of();

  /** The batches in them. */
  private List<FoundBatch> batches = new ArrayList<>();

  private Checkpoint.@Nullable Found checkpoint;

  /** The batches after the checkpoint that count. */
  private List<FoundBatch> counted = List.of();

  @SuppressWarnings("NullAway.Init") // set by apply
  private Receiver applier;

  private long secret;
  private long durable;
  private long highest;
  private long last;

  private boolean isForeign;
  private boolean isInherited;
  private boolean lacksSegments;

  public Recovery(StoreFiles files, Segments segments, Chunks chunks) {
    this.files = files;
    this.chunks = chunks;
    this.segments = segments;

    returning = new ReturningFiles(files);
    secret = files.directory().secret();
  }

  /** The secret of the store, 0 if it is new. */
  public long secret() {
    return secret;
  }

  /** The highest number that a batch has. */
  public long highest() {
    return highest;
  }

  /** The last batch that counts. {@link #apply} may find a later one without a header. */
  public long last() {
    return last;
  }

  /** The erasures that may not be done yet. */
  public List<Erasure> erasures() {
    return checkpoint == null ? List.of() : checkpoint.erasures(segments.order());
  }

  public DamageSurvey survey() {
    return survey;
  }

  /** What {@link #apply} has found, or empty if the log is intact. */
  public Optional<Damage> damage() throws IOException {
    return survey.isClean()
        ? Optional.empty()
        : Optional.of(survey.result(files.directory().lastSequences(), isInherited));
  }

  /**
   * Whether one more bad block could take the last copy of a state, or the next start would meet
   * lost records again.
   */
  public boolean needsCheckpoint() {
    return !survey.isClean()
        || checkpoint != null && !checkpoint.isIntact()
        || counted.stream().anyMatch(batch -> !batch.hasSpacedCopies);
  }

  /** Finds what counts. */
  public void find() throws IOException {
    returning.keep();
    durable = files.directory().noted();
    highest = durable;
    checkpoint = findCheckpoint();
    isInherited =
        files.quarantine().isOfFormerRelease()
            && batches.stream().noneMatch(batch -> batch.hasSpacedCopies);
    if (checkpoint != null) {
      checkpoint.includeLostCopy(batches, durable);
      last = checkpoint.last;
      batches.removeIf(batch -> batch.number <= last);
    }
    counted = counted();
    clearOthers();
  }

  /** Gives it to a receiver. */
  public void apply(Receiver receiver) throws IOException {
    applier = receiver;
    Map<Integer, Long> journal = sizes(files.journal());
    recent.forEach(one -> journal.remove(one.number()));
    Map<Integer, Long> compacted =
        files.hasCompacted() ? sizes(files.compacted()) : new HashMap<>();
    restore(journal, compacted);
    boolean isWhole = checkpoint == null || checkpoint.isWhole();
    applier.restored(isWhole);
    survey.restored();
    applyRecent();
    surveyMissingBatches();
    if (!isWhole) {
      for (Segment segment : segments.order()) {
        files.quarantine(
            segment); // the former checkpoint has the configurations that a repair needs
      }
    }
    boolean mayBeBack = returning.isAnyPossible();
    boolean isInDoubt = mayBeBack || survey.places() > 0;
    UnlistedFiles unlisted = new UnlistedFiles(files, chunks);
    unlisted.deleteSegments(false, journal, mayBeBack || !isWhole || durable > last);
    unlisted.deleteSegments(true, compacted, isInDoubt);
    int replacements = unlisted.deleteChunks(isInDoubt, checkpoint == null || lacksSegments);
    if (replacements > 0) {
      lost();
      survey.lostCheckpoint(replacements, durable);
    }
    if (mayBeBack || survey.isOfUnknownExtent()) {
      returning.missEnd();
    }
    returning.save(!survey.isClean());
    if (survey.places() > 0 && !files.isReadOnly()) {
      LOG.error(
          "The store {} is damaged: records are lost in {} places; see natrium store repair",
          files.directory().path(),
          survey.places());
    }
  }

  /** Reads segments from the last one back to one with a checkpoint. */
  private Checkpoint.@Nullable Found findCheckpoint() throws IOException {
    List<Journal.Segment> all = files.journal().segments();
    for (int i = all.size() - 1; i >= 0; i--) {
      List<FoundBatch> found = find(all.get(i));
      batches.addAll(0, found);
      recent = all.subList(i, all.size());
      Checkpoint.Found one = Checkpoint.read(files.journal(), all.get(i), secret, found);
      if (one != null) {
        if (one.isWhole() && isFounded(one, all.subList(0, i))) {
          return one;
        }
        if (one.last <= durable) {
          return one; // older ones speak of segments that are gone since
        }
      }
    }
    if (batches.isEmpty() && (isForeign || secret == 0 && !all.isEmpty())) {
      throw new IOException(
          "The store " + files.directory().path() + " holds data, but none that can be read");
    }
    return null;
  }

  private List<FoundBatch> find(Journal.Segment segment) throws IOException {
    List<FoundBatch> found = new ArrayList<>();
    BatchReader reader = new BatchReader(files.journal(), segment, 0, secret);
    while (reader.next()) {
      found.add(new FoundBatch(segment, reader));
      secret = reader.secret();
      highest = Math.max(highest, reader.header().number);
      durable = Math.max(durable, reader.header().durable);
    }
    isForeign |= reader.isForeign();
    return found;
  }

  /**
   * True if all is there on which a checkpoint builds. It is, unless the power went while batches
   * before it were written and not fsynced.
   */
  private boolean isFounded(Checkpoint.Found one, List<Journal.Segment> before) throws IOException {
    List<FoundBatch> basis = new ArrayList<>();
    long number = one.before;
    for (int i = before.size() - 1; i >= 0 && number > durable; i--) {
      List<FoundBatch> found = find(before.get(i));
      for (int k = found.size() - 1; k >= 0 && number > durable; k--) {
        if (found.get(k).number == number) {
          basis.add(found.get(k));
          number = found.get(k).previous;
        }
      }
    }
    Collections.reverse(basis);
    BatchCheck check = new BatchCheck();
    for (FoundBatch batch : basis) {
      if (!check.test(batch)) {
        return false;
      }
    }
    return number <= durable;
  }

  /** Checks batches, of which many lie in one segment. */
  private final class BatchCheck {
    private final int key = RecordFormat.key(secret);
    private @Nullable SegmentInput input;
    private int segment;

    boolean test(FoundBatch batch) throws IOException {
      if (batch.isCut) {
        return false; // checksums would not miss zeros at its end
      }
      if (input == null || segment != batch.segment) {
        segment = batch.segment;
        input = new SegmentInput(files.journal(), segment, Long.MAX_VALUE);
      }
      long offset = batch.offset + BatchHeader.LENGTH;
      while (offset < batch.end) {
        int length = input.recordLength(offset, batch.end, key);
        if (length < 0) {
          return false;
        }
        offset += RecordFormat.padded(length);
      }
      return true;
    }
  }

  /** The batches after the checkpoint that count. */
  private List<FoundBatch> counted() throws IOException {
    List<FoundBatch> chain = new ArrayList<>();
    long bound = Long.MAX_VALUE;
    for (int i = batches.size() - 1; i >= 0; i--) {
      FoundBatch batch = batches.get(i);
      if (batch.number <= bound) { // else a later one says that it never counted
        chain.add(batch);
        bound = batch.previous;
      }
    }
    Collections.reverse(chain);
    BatchCheck check = new BatchCheck();
    int count = 0;
    while (count < chain.size()) {
      FoundBatch batch = chain.get(count);
      if (batch.previous > last && batch.previous > durable) {
        break; // those before it are missing, and nobody was promised them
      }
      int end = count + 1;
      while (end < chain.size() && chain.get(end - 1).isPart()) {
        end++;
      }
      if (batch.number > durable && !isWhole(chain.subList(count, end), check)) {
        break;
      }
      count = end;
      last = chain.get(end - 1).number;
    }
    return chain.subList(0, count);
  }

  private static boolean isWhole(List<FoundBatch> group, BatchCheck check) throws IOException {
    long previous = group.get(0).previous;
    for (FoundBatch batch : group) {
      if (batch.previous != previous || !check.test(batch)) {
        return false;
      }
      previous = batch.number;
    }
    return !group.get(group.size() - 1).isPart();
  }

  /** Overwrites the other batches, those that follow each other at once. */
  private void clearOthers() throws IOException {
    int next = 0;
    for (int i = 0; i < batches.size(); i++) {
      FoundBatch first = batches.get(i);
      if (next < counted.size() && first == counted.get(next)) {
        next++;
        continue;
      }
      long end = first.end;
      while (i + 1 < batches.size()
          && batches.get(i + 1).segment == first.segment
          && (next == counted.size() || batches.get(i + 1) != counted.get(next))) {
        end = batches.get(++i).end;
      }
      clear(first.segment, first.offset, end);
    }
  }

  private void clear(int segment, long from, long to) throws IOException {
    long size = 0;
    for (Journal.Segment one : recent) {
      size = one.number() == segment ? one.size() : size;
    }
    long end = Math.min(to, size);
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(end - from, 1 << 20));
    for (long at = from; at < end; at += zeros.capacity()) {
      zeros.clear().limit((int) Math.min(end - at, zeros.capacity()));
      files.journal().overwrite(Journal.position(segment, at), zeros);
    }
  }

  private static Map<Integer, Long> sizes(Journal journal) {
    Map<Integer, Long> sizes = new HashMap<>();
    journal.segments().forEach(one -> sizes.put(one.number(), one.size()));
    return sizes;
  }

  /** Restores states and messages, and takes the segments of the checkpoint out of the maps. */
  private void restore(Map<Integer, Long> journal, Map<Integer, Long> compacted)
      throws IOException {
    if (checkpoint != null) {
      if (!checkpoint.isWhole()) {
        lost();
        survey.widen(Extent.UNKNOWN, checkpoint.last);
      }
      for (RecordType type :
          new RecordType[] {
            RecordType.STREAM, RecordType.CONSUMER, RecordType.GROUP, RecordType.GROUP_DATA
          }) {
        for (byte[] state : checkpoint.states(type)) {
          int length = RecordFormat.getInt(state, 0);
          survey.counts(RecordFormat.read(state, 0, length, record));
          applier.restore(record, -1);
        }
      }
      checkpoint.chunkFiles(chunks);
      returning.missChunks(chunks);
      for (Chunk chunk : chunks.streams().values().stream().flatMap(Set::stream).toList()) {
        survey.chunk(chunk.descriptor);
        applier.restore(chunk);
      }
      for (Segment segment : checkpoint.segments(segments)) {
        Long size = (segment.isCompacted ? compacted : journal).remove(segment.number);
        restore(segment, size == null ? 0 : size);
      }
    }
  }

  private void restore(Segment segment, long size) throws IOException {
    segment.become(Segment.State.CHECKPOINTED);
    long expected = segment.size();
    if (size < expected) {
      returning.miss(segment, size);
      segment.markDamaged();
      segment.endAt(size, segment.last());
    }
    survey.begin(0);
    if (size == 0) {
      lacksSegments = true;
      segments.drop(segment);
      segments.deleted(segment); // a new segment may get its number
    } else {
      segments.order().add(segment);
      scan(segment);
    }
    if (size < expected) {
      lost();
    }
    survey.reach(expected);
  }

  private void scan(Segment segment) throws IOException {
    new RecordScanner(
            files.of(segment),
            new Journal.Segment(segment.number, segment.size()),
            0,
            secret,
            new RecordScanner.Receiver() {
              @Override
              public void record(long offset, byte[] bytes, int at, int length) {
                survey.record(offset, bytes, at, length);
                if (RecordFormat.isMessage(bytes, at) && !segment.dead().contains(offset)) {
                  RecordFormat.read(bytes, at, length, record);
                  long position = Position.of(segment.slot, offset, length);
                  segment.addMessage(position);
                  survey.counts(record);
                  applier.restore(record, position);
                }
              }

              @Override
              public void lost() {
                segment.markDamaged();
                Recovery.this.lost();
              }
            })
        .run(0, segment.before, segment.last());
  }

  /** Applies what came after the checkpoint. */
  private void applyRecent() throws IOException {
    long number = checkpoint == null ? 0 : checkpoint.last;
    int next = 0;
    for (Journal.Segment one : recent) {
      Checkpoint.Found first = one == recent.get(0) ? checkpoint : null;
      long from = first == null ? 0 : first.end;
      long before = number;
      Segment segment =
          segments.create(
              false, one.number(), first == null || isLeftOut(first) ? before : first.before);
      long end = from;
      for (; next < counted.size() && counted.get(next).segment == one.number(); next++) {
        end = counted.get(next).end;
        number = counted.get(next).number;
      }
      // batches before the next one that counts may be here, without their headers
      long expected = next < counted.size() ? counted.get(next).previous : durable;
      boolean isMore = expected > number;
      segment.endAt(isMore ? Math.max(one.size(), end) : end, isMore ? expected : number);
      if (segment.size() == 0) {
        segments.drop(segment);
        segments.deleted(segment);
        files.journal().delete(one.number());
      } else {
        segments.order().add(segment);
        if (apply(segment, from, before, first == null ? 0 : first.recordsEnd) > end) {
          // A batch has counted without its header. If the log went on from the one before it,
          // the next recovery would take its records for those of a failed write.
          last = Math.max(last, expected);
          number++;
        }
      }
    }
    if (durable > 0 && counted.isEmpty() && segments.order().isEmpty()) {
      lost();
      survey.widen(Extent.UNKNOWN, durable);
    }
  }

  /**
   * Whether a segment counts only from behind its checkpoint, so that later scans pass over that. A
   * power cut can tear a checkpoint and leave it whole, and a start replaces one that is not
   * intact. A tool that only reads still has to show damage to one that was fsynced.
   */
  private boolean isLeftOut(Checkpoint.Found one) {
    return !one.isIntact() && !(files.isReadOnly() && one.last <= durable);
  }

  private void surveyMissingBatches() {
    long number = checkpoint == null ? 0 : checkpoint.last;
    long missing = 0;
    boolean isCut = false;
    for (FoundBatch batch : counted) {
      missing += Math.max(0, batch.previous - number);
      number = batch.number;
      isCut |= batch.isCut;
    }
    int span =
        recent.isEmpty() ? 0 : recent.get(recent.size() - 1).number() - recent.get(0).number() + 1;
    survey.missing(missing + Math.max(0, durable - number), span - recent.size(), isCut);
  }

  /** Ends a damaged place behind the checkpoint, if the scan is in one. */
  private void endDamage(Segment segment, long offset) {
    if (survey.isInDamage()) {
      long batch =
          counted.stream()
              .filter(
                  each ->
                      each.segment > segment.number
                          || each.segment == segment.number && each.end > offset)
              .mapToLong(each -> each.number)
              .findFirst()
              .orElse(durable);
      survey.widen(Extent.RECORDS, Math.min(batch, durable));
      survey.reach(offset);
    }
  }

  /** Returns where the last record ends that was applied, or 0. */
  private long apply(Segment segment, long from, long before, long checkpointEnd)
      throws IOException {
    long[] reached = {0};
    survey.begin(from);
    new RecordScanner(
            files.journal(),
            new Journal.Segment(segment.number, segment.size()),
            from,
            secret,
            new RecordScanner.Receiver() {
              @Override
              public void record(long offset, byte[] bytes, int at, int length) {
                endDamage(segment, offset);
                survey.record(offset, bytes, at, length);
                if (offset < checkpointEnd || CheckpointTypes.contains(bytes[at + 8])) {
                  return;
                }
                long position = Position.of(segment.slot, offset, length);
                if (RecordFormat.isMessage(bytes, at)) {
                  segment.addMessage(position);
                }
                survey.counts(RecordFormat.read(bytes, at, length, record));
                applier.apply(record, position);
                reached[0] = offset + length;
              }

              @Override
              public void lost() {
                segment.markDamaged();
                Recovery.this.lost();
              }
            })
        .run(from, before, segment.last());
    endDamage(segment, segment.size());
    return reached[0];
  }

  private void lost() {
    survey.lost();
    applier.lost();
  }
}
