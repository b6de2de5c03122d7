package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.RecordDecoder;
import io.natrium.shared.log.format.RecordEncoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.read.RecordReader;
import io.natrium.shared.log.seal.ChunkFileWriter;
import io.natrium.shared.log.seal.ChunkFileWriter.Encoding;
import io.natrium.shared.log.seal.ChunkFileWriter.NewFile;
import io.natrium.shared.log.seal.ChunkScrub;
import io.natrium.shared.log.seal.Scrub;
import io.natrium.shared.log.seal.SealPlan;
import io.natrium.shared.log.seal.Sealing;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.BatchPool;
import io.natrium.shared.log.wal.Checkpoint;
import io.natrium.shared.log.wal.Recovery;
import io.natrium.shared.log.wal.SegmentWriter;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a store anew, to repair it or to encrypt it. It edits nothing in place. The messages of
 * chosen segments go to new compacted segments. One more segment gets a checkpoint and all records
 * since the former one. The rename of that segment puts everything into effect, so a crash leaves
 * the old store or the new one. Blocks; belongs to one thread.
 */
public final class StoreRewrite {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Makes of a stored record what is stored instead. */
  private interface Recoding {
    Record of(Record stored) throws IOException;
  }

  private final StoreFiles files;
  private final Segments segments = new Segments();
  private final Chunks chunks;
  private final Recovery recovery;
  private final Recoding recoding;
  private final Record record = new Record();

  /** Positions of the records since the checkpoint. */
  private final LongStream.Builder recent = LongStream.builder();

  private final BatchGroup checkpoint;

  /** Null unless records are added. */
  private @Nullable Insertions insertions;

  private StoreRewrite(StoreFiles files, Recoding recoding) throws IOException {
    this.files = files;
    this.recoding = recoding;
    chunks = new Chunks(files.keys());
    recovery = new Recovery(files, segments, chunks);
    recovery.find();
    checkpoint = new BatchGroup(new BatchPool(), RecordFormat.key(recovery.secret()));
  }

  /** Leaves out what is damaged, and keeps the damaged segments in quarantine. Needs no key. */
  public static void repair(StoreFiles files) throws IOException {
    StoreRewrite rewrite = new StoreRewrite(files, stored -> stored);
    rewrite.gather();
    List<Path> unlisted = files.quarantine().unexamined();
    rewrite.releaseDamagedInChunks();
    rewrite.finish(false);
    List<Path> damaged = files.quarantine().unexamined();
    damaged.removeAll(unlisted);
    files.quarantine().markExamined(damaged); // the store has all that is left of them
  }

  /** Moves the files to quarantine that a start would, in a store that is not damaged. */
  public static void setAside(StoreFiles files) throws IOException {
    new StoreRewrite(files, stored -> stored).gather();
  }

  /** Adds streams and messages to a store that is not damaged. */
  public static void insert(StoreFiles files, Insertions.Source source) throws IOException {
    StoreRewrite rewrite = new StoreRewrite(files, stored -> stored);
    try (Insertions insertions = new Insertions(files, rewrite.checkpoint)) {
      rewrite.insertions = insertions;
      rewrite.gather();
      source.addTo(insertions);
      rewrite.finish(false);
    }
  }

  /**
   * Encrypts all records as the configuration says, unless they are so.
   *
   * @throws IOException also if the store is encrypted and the configuration has no key
   */
  static void encrypt(
      StoreFiles files, JournalLog.Settings settings, long heap, Predicate<Message> keptHeaders)
      throws IOException {
    Encryption encryption = settings.encryption();
    if (files.directory().suits(encryption)) {
      return;
    }
    if (!encryption.isOn()) {
      throw files.missingKey();
    }
    if (!files.journal().segments().isEmpty()) {
      LOG.info("Encrypting the store {} with {}", files.directory().path(), encryption);
      RecordDecoder decoder = new RecordDecoder(files.keys());
      RecordEncoder encoder = new RecordEncoder(files.keys());
      Recoding recoding =
          stored -> {
            decoder.decode(stored, true);
            return encoder.encode(stored);
          };
      StoreRewrite rewrite = new StoreRewrite(files, recoding);
      rewrite.gather();
      rewrite.encryptChunks(new ChunkFileWriter(files, settings.segmentSize(), heap, keptHeaders));
      rewrite.finish(true);
    }
  }

  private void gather() throws IOException {
    try {
      Gathering found = new Gathering();
      recovery.apply(found);
      if (found.hasGroups && found.hasLostState) {
        // A rewrite would hide from Raft that this server may have forgotten a vote or an entry.
        throw new IOException(
            "The store belongs to a cluster and has lost recent records: start the server as it was, so that it learns of the loss and its peers heal it");
      }
      files.directory().keepSecret(recovery.secret());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The damaged bytes stay in their chunk, where nothing refers to them. */
  private void releaseDamagedInChunks() throws IOException {
    for (ChunkFile file : chunks.files().values()) {
      releaseLost(file, new ChunkScrub(file).run(files).damaged());
    }
  }

  private void releaseLost(ChunkFile file, Map<Chunk, BitSet> damaged) throws IOException {
    file.isDamaged = false;
    if (!damaged.isEmpty()) {
      Path folder = files.quarantine(file.number, file.size);
      LOG.warn("The damaged file {} is kept as it is in {}", file, folder);
    }
    for (Map.Entry<Chunk, BitSet> each : damaged.entrySet()) {
      survey(each.getKey(), each.getValue());
      each.getValue().stream().forEach(ordinal -> chunks.releaseLost(each.getKey(), ordinal));
    }
  }

  /** Without an index, each ordinal may stand for as many more sequences as the chunk has gaps. */
  private void survey(Chunk chunk, BitSet lost) throws IOException {
    ChunkDescriptor sealed = chunk.descriptor;
    BitSet unnamed = (BitSet) lost.clone();
    if (!sealed.isEncrypted() || chunk.key != null) {
      for (ChunkIndex.Cursor at = files.reader(chunk, new Frames()).index(any -> false).cursor();
          at.next(); ) {
        if (lost.get(at.ordinal()) && !at.isLost()) {
          recovery.survey().lostWithin(chunk.stream(), at.sequence(), at.sequence());
          unnamed.clear(at.ordinal());
        }
      }
    }
    if (!unnamed.isEmpty()) {
      recovery
          .survey()
          .lostWithin(
              chunk.stream(),
              sealed.first() + unnamed.nextSetBit(0),
              sealed.last() - sealed.count() + unnamed.length());
    }
  }

  private void encryptChunks(ChunkFileWriter output) throws IOException {
    Map<Long, DataKey> keys = new HashMap<>();
    Sealing.Encodings encodings =
        (stream, former) ->
            new Encoding(
                former.codec(), keys.computeIfAbsent(ShadowStream.owner(stream), files.keys()::of));
    for (ChunkFile file : List.copyOf(chunks.files().values())) {
      SealPlan plan = SealPlan.rewrite(List.of(file), chunks);
      Sealing sealing = new Sealing(files, recovery.secret(), plan, output, encodings);
      sealing.run();
      releaseLost(file, sealing.damagedMessages());
      file.chunks.forEach(chunks::releaseAll);
      chunks.drop(file);
      for (NewFile written : sealing.written()) {
        ChunkFile copy = chunks.beginMoveIn(written.number, written.size);
        written.chunks.forEach(
            each -> chunks.add(copy, each.offset, each.footerOffset, each.descriptor, each.weight));
        chunks.endMove(copy);
      }
    }
  }

  private void finish(boolean isAll) throws IOException {
    addSegments(isAll);
    Checkpoint.addChunkFiles(checkpoint, chunks);
    Checkpoint.end(checkpoint);
    Path drafts = files.directory().directory("draft");
    Path draft = drafts.resolve(SegmentFiles.name(1, "seg"));
    Files.deleteIfExists(draft);
    try (Journal journal = new FileJournals().open(drafts, 0)) {
      writeRecent(new SegmentWriter(journal, recovery.secret(), recovery.highest()));
    }
    files.keys().save();
    LossReport report = new LossReport(files.directory().path());
    recovery.damage().ifPresent(report::add);
    report.save();
    int last =
        files.journal().segments().stream().mapToInt(Journal.Segment::number).max().orElse(0);
    last = Math.max(last, files.missing().reserved("journal"));
    Path journal = files.directory().directory("journal");
    Files.move(
        draft, journal.resolve(SegmentFiles.name(last + 1, "seg")), StandardCopyOption.ATOMIC_MOVE);
    SegmentFiles.forceDirectory(journal);
    Files.delete(drafts);
    files.reopen(); // the next recovery deletes the segments that are replaced
  }

  private void addSegments(boolean isAll) throws IOException {
    List<Segment> kept =
        new ArrayList<>(insertions == null ? List.of() : insertions.finishSegments());
    for (Segment segment : segments.order()) {
      boolean isDamaged =
          segment.isDamaged() || new Scrub(segment).run(files, recovery.secret()).places() > 0;
      if (isDamaged) {
        LOG.warn(
            "The damaged segment {} is kept as it is in {}", segment, files.quarantine(segment));
      }
      if (segment.isCheckpointed()) {
        (isAll || isDamaged ? copy(segment) : Optional.of(segment)).ifPresent(kept::add);
      }
    }
    for (int place = 0; place < kept.size(); place++) {
      Checkpoint.add(checkpoint, kept.get(place), place);
    }
    for (Erasure erasure : recovery.erasures()) {
      Erasure.run(List.of(erasure), files, recovery.secret());
    }
  }

  private Optional<Segment> copy(Segment segment) throws IOException {
    SegmentWriter target = new SegmentWriter(files.compacted(), recovery.secret(), 0);
    RecordScanner.Receiver copier =
        new RecordScanner.Receiver() {
          @Override
          public void record(long offset, byte[] bytes, int at, int length) throws IOException {
            if (RecordFormat.isMessage(bytes, at) && !segment.dead().contains(offset)) {
              target.add(recoding.of(RecordFormat.read(bytes, at, length, record)));
            }
          }

          @Override
          public void lost() {
            // the segment is in quarantine
          }
        };
    Journal.Segment source = new Journal.Segment(segment.number, segment.size());
    new RecordScanner(files.of(segment), source, 0, recovery.secret(), copier)
        .run(0, segment.before, segment.last());
    return target.finish();
  }

  private void writeRecent(SegmentWriter target) throws IOException {
    Checkpoint.write(checkpoint, target::append);
    if (insertions != null) {
      insertions.behindCheckpoint(target);
    }
    RecordReader reader = new RecordReader(files, segments, recovery.secret());
    for (long position : recent.build().toArray()) {
      reader.read(position, record);
      target.add(recoding.of(record));
      if (insertions != null) {
        insertions.behind(record, target);
      }
    }
    target.finish();
  }

  private final class Gathering implements Recovery.Receiver {

    private boolean hasGroups;
    private boolean hasLostState;

    @Override
    public void restored(boolean isWhole) {
      hasLostState = !isWhole;
    }

    @Override
    public void lost() {
      hasLostState = true;
    }

    @Override
    public void restore(Record stored, long position) {
      found(stored, false);
      try {
        if (position < 0) {
          checkpoint.add(recoding.of(stored));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void restore(Chunk chunk) {
      // chunks are dealt with file by file
    }

    @Override
    public void apply(Record stored, long position) {
      found(stored, true);
      recent.add(position);
    }

    private void found(Record stored, boolean isRecent) {
      hasGroups |= stored.type() == RecordType.GROUP;
      if (insertions != null) {
        insertions.found(stored, isRecent);
      }
    }
  }
}
