package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Quarantine;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Envelope;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordDecoder;
import io.natrium.shared.log.read.ChunkIndexes;
import io.natrium.shared.log.read.SubjectsReadAhead;
import io.natrium.shared.log.wal.Recovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes what a recovery finds, and gives it to the applier. Owner: the thread of the log. */
final class Replay implements Recovery.Receiver {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final StoreFiles files;
  private final Chunks chunks;
  private final ChunkIndexes indexes;
  private final LongConsumer release;
  private final RecordLog.Applier applier;
  private final Shredding shredding;
  private final Recovery recovery;
  private final SubjectsReadAhead ahead;
  private final RecordDecoder decoder;
  private final Frames frames = new Frames();
  private final Record record = new Record();
  private final Set<Integer> usedKeys = new HashSet<>();
  private final Set<Long> streams = new HashSet<>();

  /** Slots of the segments with messages whose stream has lost its configuration. */
  private final BitSet orphaned = new BitSet();

  private boolean isDamaged;

  Replay(
      StoreFiles files,
      Chunks chunks,
      ChunkIndexes indexes,
      LongConsumer release,
      RecordLog.Applier applier,
      Shredding shredding,
      Recovery recovery,
      SubjectsReadAhead ahead) {
    this.ahead = ahead;
    this.recovery = recovery;
    this.files = files;
    this.chunks = chunks;
    this.indexes = indexes;
    this.release = release;
    this.applier = applier;
    this.shredding = shredding;
    decoder = new RecordDecoder(files.keys());
  }

  /**
   * Applies everything, and destroys the keys that nothing needs.
   *
   * @param isRepaired whether a repair has left out damage since the last start
   * @throws IOException also if the key of a stream is missing
   */
  void run(Segments segments, boolean isRepaired) throws IOException {
    isDamaged = isRepaired;
    try {
      recovery.apply(this);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (int slot : orphaned.stream().toArray()) {
      LOG.error(
          "Damage has taken the configuration of a stream; its messages are kept in {}",
          files.quarantine(segments.at(slot)));
    }
    KeyRing keys = files.keys();
    Quarantine quarantine = files.quarantine();
    if (!quarantine.unexamined().isEmpty()) {
      LOG.warn(
          "Damage has left files in {}; natrium store repair --dry-run shows what can come back",
          quarantine.path());
    }
    if (!isDamaged && quarantine.isEmpty()) { // else somebody may bring back what is missing
      keys.destroy(keys.retire(key -> !usedKeys.contains(key.id())));
    }
    keys.save();
  }

  @Override
  public void restore(Record stored, long position) {
    boolean isState = position < 0;
    if (!isState && !decoder.hasKey(stored) && !hasStream(stored)) {
      release.accept(position); // its stream is deleted
    } else if (decode(stored, position, isState)) {
      applier.restore(stored, position);
    }
  }

  @Override
  public void restore(Chunk chunk) throws IOException {
    boolean hasStream = streams.contains(ShadowStream.owner(chunk.stream()));
    if (!hasStream && isDamaged) {
      LOG.error(
          "Damage has taken the configuration of a stream; its messages are kept in {}",
          files.quarantine(chunk.file.number, chunk.file.size));
    }
    if (chunk.descriptor.isEncrypted()) {
      if (chunk.key == null && hasStream) {
        throw files.missingKey();
      } else if (chunk.key == null) {
        chunks.releaseAll(chunk); // its stream is deleted
        return;
      }
      usedKeys.add(chunk.key.id());
    }
    ChunkReader reader = files.reader(chunk, frames);
    ChunkSubjects subjects = ahead.take(chunk, next(chunk));
    subjects = subjects == null ? reader.subjects() : subjects;
    SealedChunk handle = indexes.handle(chunk);
    boolean pagesOut = applier.pagesOut(handle);
    boolean isWhole = chunk.live() == chunk.descriptor.count();
    if (pagesOut && isWhole && restoreAtOnce(handle, subjects)) {
      return;
    }
    ChunkIndex index = reader.index(subjects, applier.keptHeaders());
    if (reader.isFooterDamaged()) {
      chunks.footerDamaged(chunk.file);
    } else if (pagesOut && !isWhole && restoreAtOnce(handle, index.subjects(chunk::isLive))) {
      return;
    }
    if (reader.isFooterDamaged() || !applier.restoreAll(handle, index)) {
      restoreEach(chunk, index);
    }
    applier.sealed(handle);
  }

  private @Nullable Chunk next(Chunk chunk) {
    NavigableSet<Chunk> ofStream = chunks.streams().get(chunk.stream());
    return ofStream == null ? null : ofStream.higher(chunk);
  }

  /** Gives a chunk to its stream without a look at each message; false if that cannot be done. */
  private boolean restoreAtOnce(SealedChunk chunk, @Nullable ChunkSubjects subjects) {
    boolean isPossible = subjects != null && !subjects.hasKeptHeaders() && chunk.pageOut();
    if (isPossible) {
      applier.restore(chunk, subjects);
    }
    return isPossible;
  }

  private void restoreEach(Chunk chunk, ChunkIndex index) {
    int lost = 0;
    long previous = chunk.descriptor.first() - 1;
    int located = 0;
    for (ChunkIndex.Cursor at = index.cursor(); at.next(); ) {
      if (!at.isLost()) {
        if (lost > located) {
          recovery.survey().lostWithin(chunk.stream(), previous + 1, at.sequence() - 1);
          located = lost;
        }
        previous = at.sequence();
      }
      if (!chunk.isLive(at.ordinal())) {
        continue;
      }
      if (at.isLost()) {
        lost++;
        chunks.releaseLost(chunk, at.ordinal());
        long sequence = chunk.sequenceWithoutGaps(at.ordinal());
        if (sequence > 0) {
          applier.lost(chunk.stream(), sequence);
          recovery.survey().lostWithin(chunk.stream(), sequence, sequence);
          located++;
        }
      } else {
        at.describe(
            record.set(RecordType.MESSAGE, chunk.stream(), at.sequence(), at.time()).message());
        applier.restore(record, chunk.position(at.ordinal(), at.length()));
      }
    }
    if (lost > located) {
      recovery.survey().lostWithin(chunk.stream(), previous + 1, chunk.descriptor.last());
    }
    if (lost > 0) {
      LOG.error(
          "The file {} of the store {} is damaged or missing: {} messages are lost",
          chunk.file,
          files.directory().path(),
          lost);
      lost();
    }
  }

  @Override
  public void apply(Record stored, long position) {
    if (decode(stored, position, true)) {
      if (stored.type() == RecordType.STREAM_DELETED) {
        shredding.deleted(stored.stream());
      }
      applier.apply(stored, position);
    }
  }

  private boolean hasStream(Record stored) {
    return streams.contains(ShadowStream.owner(stored.stream()));
  }

  private boolean decode(Record stored, long position, boolean hasPayload) {
    boolean isMessage = stored.type() == RecordType.MESSAGE;
    if (stored.type() == RecordType.STREAM) {
      streams.add(stored.stream());
    } else if (isDamaged && isMessage && !hasStream(stored)) {
      orphaned.set(Position.slot(position));
    }
    if (Envelope.isEncrypted(stored)) {
      if (!decoder.hasKey(stored)) {
        throw new UncheckedIOException(files.missingKey());
      }
      usedKeys.add(Envelope.keyId(stored));
    }
    try {
      decoder.decode(stored, hasPayload);
      return true;
    } catch (IOException e) {
      LOG.error(
          "{} {} of stream {} is left out: {}",
          stored.type(),
          stored.sequence(),
          stored.stream(),
          e.getMessage());
      if (isMessage) {
        release.accept(position);
        recovery.survey().lostWithin(stored.stream(), stored.sequence(), stored.sequence());
      }
      lost();
      return false;
    }
  }

  @Override
  public void restored(boolean isWhole) {
    applier.restored(isWhole);
  }

  @Override
  public void lost() {
    isDamaged = true;
    applier.lost();
  }
}
