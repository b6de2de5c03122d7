package io.natrium.shared.log.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.BlockTable;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Envelope;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordDecoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.ReadOnlyJournals;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.loss.Sequences;
import io.natrium.shared.log.read.RecordReader;
import io.natrium.shared.log.seal.Scrub;
import io.natrium.shared.log.wal.Recovery;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a store holds, read without changing it. Messages that were removed since the last
 * checkpoint are still among the others, beside the records that say so. Belongs to one thread.
 */
public final class StoreInventory implements Recovery.Receiver, AutoCloseable {

  /** What a stream has. */
  public static final class Contents {

    /** The sequences that damage has taken. */
    final Sequences lost = new Sequences();

    String name = "";
    long messages;
    long bytes;
    long first = Long.MAX_VALUE;
    long last;

    /** Whether records were lost since its last message. */
    private boolean isBehindDamage;

    private void lose(long from, long to) {
      lost.add(from, to);
      last = Math.max(last, to);
    }
  }

  /** Takes each intact record. */
  public interface Visitor {

    /**
     * Takes a record.
     *
     * @param record borrowed; still in its envelope if the key is missing
     */
    void visit(Contents stream, Record record);

    /** Says that the records behind the checkpoint follow. */
    default void restored() {}
  }

  private final StoreFiles files;
  private final Visitor visitor;
  private final Segments segments = new Segments();
  private final Chunks chunks;
  private final Frames frames = new Frames();
  private final Set<ChunkFile> damagedFiles = new LinkedHashSet<>();
  private final RecordReader reader;
  private final RecordDecoder decoder;
  private final Record read = new Record();
  private final Map<Long, Contents> streams = new TreeMap<>();
  private final Set<Integer> keys;
  private final long secret;
  private final LossReport report;
  private int losses;
  private boolean lacksKeys;

  /**
   * Reads every record of a store.
   *
   * @throws IOException if it is in use, is none, has another key, or a read fails
   */
  public StoreInventory(Path directory, Encryption encryption, Visitor visitor) throws IOException {
    this(directory, new ReadOnlyJournals(), encryption, visitor);
  }

  /** Reads likewise, through journals that must not change the files. */
  public StoreInventory(
      Path directory, JournalProvider journals, Encryption encryption, Visitor visitor)
      throws IOException {
    this.visitor = visitor;
    files = new StoreFiles(directory, journals, 1 << 20, encryption);
    try {
      keys = new KeyFiles(directory).ids();
      decoder = new RecordDecoder(files.keys());
      chunks = new Chunks(files.keys());
      Recovery recovery = new Recovery(files, segments, chunks);
      recovery.find();
      secret = recovery.secret();
      reader = new RecordReader(files, segments, secret);
      recovery.apply(this);
      report = new LossReport(directory);
      recovery.damage().ifPresent(report::add);
    } catch (UncheckedIOException e) {
      files.close();
      throw e.getCause();
    } catch (IOException | RuntimeException e) {
      files.close();
      throw e;
    }
  }

  Map<Long, Contents> streams() {
    return streams;
  }

  List<Segment> segments() {
    return segments.order();
  }

  public Collection<ChunkFile> chunkFiles() {
    return chunks.files().values();
  }

  /**
   * The names of the chunk files with a damaged message, and of the segments with any damage. Reads
   * all segments.
   */
  List<String> damaged() throws IOException {
    List<String> damaged = new ArrayList<>();
    damagedFiles.forEach(file -> damaged.add(file.toString()));
    for (Segment one : segments()) {
      if (one.isDamaged() || new Scrub(one).run(files, secret).places() > 0) {
        damaged.add(one.toString());
      }
    }
    return damaged;
  }

  /** The stored report, with the damage that no start has seen yet. */
  public LossReport report() {
    return report;
  }

  /**
   * Reads the files in quarantine that no repair has examined, and those that a start would put
   * there.
   */
  public QuarantineReader quarantine() throws IOException {
    return new QuarantineReader(files.quarantine().unexamined(), secret, files.keys().snapshot());
  }

  /** The cipher of new records; empty unless the store is encrypted. */
  public Optional<StoreCipher> cipher() {
    return files
        .directory()
        .cipher()
        .or(() -> keys.isEmpty() ? Optional.empty() : Optional.of(StoreCipher.AES));
  }

  @Override
  public void restored(boolean isWhole) {
    visitor.restored();
  }

  /** Places where damage took records. */
  public int losses() {
    return losses;
  }

  /** Whether the key of a stream is in neither file of keys. */
  boolean lacksKeys() {
    return lacksKeys;
  }

  private Contents stream(long number) {
    return streams.computeIfAbsent(number, any -> new Contents());
  }

  @Override
  public void restore(Record stored, long position) {
    take(stored, position, position >= 0);
  }

  @Override
  public void restore(Chunk chunk) throws IOException {
    ChunkReader from = files.reader(chunk, frames);
    BitSet lost;
    if (chunk.descriptor.isEncrypted() && chunk.key == null) {
      lacksKeys |= !keys.contains((int) chunk.descriptor.keyId());
      lost = from.damaged();
      countUnreadable(chunk, lost);
    } else {
      lost = visitEach(chunk, from);
    }
    lost.andNot(chunk.released());
    if (!lost.isEmpty()) {
      losses++;
      damagedFiles.add(chunk.file);
      nameLost(chunk, lost, from);
    }
  }

  /** Returns the ordinals of the messages that are damaged. */
  private BitSet visitEach(Chunk chunk, ChunkReader from) throws IOException {
    BitSet lost = new BitSet();
    BlockTable table = from.table();
    ChunkMessage found = new ChunkMessage();
    for (int number = 0; number < table.size(); number++) {
      MessageBlock block = from.block(table, number, from::scratch);
      for (int ordinal = block.first(); ordinal < block.limit(); ordinal++) {
        if (!block.read(ordinal, found)) {
          lost.set(ordinal);
        } else if (chunk.isLive(ordinal)) {
          visitSealed(read.of(chunk.stream(), found), RecordFormat.length(read));
        }
      }
    }
    return lost;
  }

  /** Without the key, only the first and the last sequence of a chunk with gaps are known. */
  private void countUnreadable(Chunk chunk, BitSet lost) {
    ChunkDescriptor sealed = chunk.descriptor;
    for (int ordinal = 0; ordinal < sealed.count(); ordinal++) {
      if (chunk.isLive(ordinal) && !lost.get(ordinal)) {
        long sequence = ordinal == sealed.count() - 1 ? sealed.last() : sealed.first() + ordinal;
        read.set(RecordType.MESSAGE, chunk.stream(), sequence, 0).enveloped(true);
        visitSealed(read, sealed.length() / sealed.count());
      }
    }
  }

  private void visitSealed(Record message, int bytes) {
    if (!ShadowStream.isShadow(message.stream())) {
      Contents stream = stream(message.stream());
      stream.isBehindDamage = false; // the index names what is lost
      count(stream, message.sequence(), bytes);
      visitor.visit(stream, message);
    }
  }

  private void nameLost(Chunk chunk, BitSet lost, ChunkReader from) throws IOException {
    if (chunk.sequenceWithoutGaps(0) > 0) {
      lost.stream().forEach(ordinal -> lost(chunk.stream(), chunk.sequenceWithoutGaps(ordinal)));
    } else if (!chunk.descriptor.isEncrypted() || chunk.key != null) {
      for (ChunkIndex.Cursor at = from.index(message -> false).cursor(); at.next(); ) {
        if (lost.get(at.ordinal()) && !at.isLost()) {
          lost(chunk.stream(), at.sequence());
        }
      }
    }
  }

  @Override
  public void apply(Record stored, long position) {
    take(stored, position, false);
  }

  private void take(Record stored, long position, boolean isFromIndex) {
    Record record = isFromIndex ? read : stored;
    try {
      if (isFromIndex) {
        reader.read(position, record);
      }
      if (decoder.hasKey(record)) {
        decoder.decode(record, true);
      } else {
        lacksKeys |= !keys.contains(Envelope.keyId(record));
      }
    } catch (CorruptRecordException damaged) {
      losses++;
      if (stored.type() == RecordType.MESSAGE) {
        lost(stored.stream(), stored.sequence());
      }
      return;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (ShadowStream.isShadow(record.stream())) {
      return;
    }
    Contents stream = stream(record.stream());
    if (record.type() == RecordType.MESSAGE) {
      count(stream, record.sequence(), Position.size(position));
    } else if (record.type() == RecordType.STREAM && !record.isEnveloped()) {
      stream.name = name(record.message());
    }
    visitor.visit(stream, record);
  }

  private static void count(Contents stream, long sequence, int bytes) {
    if (stream.isBehindDamage && sequence > stream.last + 1) {
      stream.lose(stream.last + 1, sequence - 1);
    }
    stream.isBehindDamage = false;
    stream.messages++;
    stream.bytes += bytes;
    stream.first = Math.min(stream.first, sequence);
    stream.last = Math.max(stream.last, sequence);
  }

  /** The name in the state of a stream: account, time, configuration and more. */
  private static String name(Message state) {
    try {
      Packed packed = new Packed(state.buffer(), state.payloadOffset(), state.payloadLength());
      packed.getBlock();
      packed.get();
      return JsonObject.read(new String(packed.getBlock(), UTF_8)).text("name", "");
    } catch (JsonException | IndexOutOfBoundsException | IllegalArgumentException other) {
      return ""; // of a later version
    }
  }

  @Override
  public void lost() {
    losses++;
    streams.values().forEach(stream -> stream.isBehindDamage = true);
  }

  private void lost(long stream, long sequence) {
    if (!ShadowStream.isShadow(stream)) {
      stream(stream).lose(sequence, sequence);
    }
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
