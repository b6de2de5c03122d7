package io.natrium.shared.log.seal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.BlockTable;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Reserve;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Envelope;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordDecoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.shared.log.format.SegmentInput;
import io.natrium.shared.log.seal.ChunkFileWriter.Encoding;
import io.natrium.shared.log.seal.ChunkFileWriter.NewFile;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Copies the live messages of a {@link SealPlan} into new chunk files, or adopts a segment as one.
 * Made by the owner of the log, run on a thread that may block, and then read by the owner again.
 */
public final class Sealing {

  /** Chooses how a stream is stored. Called on the thread of the sealing. */
  public interface Encodings {
    /** Chooses, given how the message is stored now. */
    Encoding of(long stream, Encoding former);
  }

  /** Bytes that are read at a time for messages that lie far apart. */
  private static final int SCATTERED_WINDOW = 4 << 10;

  private final StoreFiles files;
  private final long secret;
  private final SealPlan plan;
  private final ChunkFileWriter output;
  private final Encodings encodings;
  private final Map<Integer, DataKey> keys;
  private final RecordDecoder decoder;
  private final Record record = new Record();
  private final Frames frames = new Frames();

  // what was released when the sealing was planned
  private final Map<Segment, OffsetSet> deadOffsets = new HashMap<>();
  private final Map<Segment, Long> liveBytes = new HashMap<>();
  private final Map<Chunk, BitSet> deadOrdinals = new HashMap<>();

  /** The chunks that are paged out, whose streams need their indexes for the moves. */
  private final Map<Chunk, @Nullable ChunkIndex> indexes = new HashMap<>();

  private final Map<Chunk, BitSet> damagedMessages = new HashMap<>();
  private @Nullable Candidate candidate;
  private @Nullable Scrub damage;
  private List<NewFile> written = List.of();
  private long copiedBytes;

  /** The stream of the last message from the log, how that was stored, and how it is now. */
  private long stream = -1;

  private Encoding former = new Encoding(Codec.NONE, null);
  private Encoding encoding = former;

  public Sealing(
      StoreFiles files, long secret, SealPlan plan, ChunkFileWriter output, Encodings encodings) {
    this.files = files;
    this.secret = secret;
    this.plan = plan;
    this.output = output;
    this.encodings = encodings;
    keys = files.keys().snapshot();
    decoder = new RecordDecoder(keys::get);
    for (Segment segment : plan.segments()) {
      deadOffsets.put(segment, segment.dead().copy());
      liveBytes.put(segment, segment.live());
    }
    for (Chunk chunk : plan.runs().stream().flatMap(List::stream).toList()) {
      deadOrdinals.put(chunk, chunk.released());
      if (chunk.isPagedOut) {
        indexes.put(chunk, null);
      }
    }
  }

  /** Lets it adopt the only segment of its plan, if that is possible. */
  void offer(Candidate ofSegment) {
    candidate = ofSegment;
  }

  SealPlan plan() {
    return plan;
  }

  Map<Chunk, @Nullable ChunkIndex> indexes() {
    return indexes;
  }

  public List<NewFile> written() {
    return written;
  }

  /** The scrub of a segment with a live message that is damaged; nothing is written then. */
  @Nullable Scrub damage() {
    return damage;
  }

  /** The live messages of chunks that are damaged, and so stay where they are. */
  public Map<Chunk, BitSet> damagedMessages() {
    return damagedMessages;
  }

  /** Copies and fsyncs. */
  public void run() throws IOException {
    if (!files.reserve().hasRoom()) {
      files.reserve().release(Reserve.Claim.COMPACTION);
    }
    output.begin();
    try {
      for (Segment segment : plan.segments()) {
        if (!adopt() && !copy(segment)) {
          // An erasure would not find the copies in a segment that has to stay.
          damage = new Scrub(segment).run(files, secret);
          output.discard();
          return;
        }
      }
      for (List<Chunk> run : plan.runs()) {
        for (Chunk chunk : run) {
          copy(chunk);
        }
        output.endChunk(run.get(0).stream());
      }
      written = output.finish();
    } catch (IOException | RuntimeException | LinkageError e) {
      try {
        output.discard();
      } catch (IOException again) {
        e.addSuppressed(again); // the next sealing tries again
      }
      throw e;
    }
  }

  /** Copies the other streams' messages and adopts the file. After false, nothing is written. */
  private boolean adopt() throws IOException {
    Candidate offered = candidate;
    candidate = null;
    if (offered == null || !offered.isAdoptable(deadOffsets.get(offered.segment))) {
      return false;
    }
    if (copyOthers(offered) && output.adopt(offered, RecordFormat.key(secret))) {
      return true;
    }
    output.begin();
    return false;
  }

  /** Returns whether all live messages of the other streams were found. */
  private boolean copyOthers(Candidate offered) throws IOException {
    Segment segment = offered.segment;
    OffsetSet dead = deadOffsets.get(segment);
    SegmentInput input =
        new SegmentInput(files.of(segment), segment.number, segment.size(), SCATTERED_WINDOW);
    long expected = copiedBytes;
    for (long position : offered.others()) {
      long offset = Position.offset(position);
      if (!dead.contains(offset)) {
        int length = input.recordLength(offset, segment.size(), RecordFormat.key(secret));
        if (length < 0) {
          return false;
        }
        RecordFormat.read(input.bytes(), input.at(offset, length), length, record);
        copyRecord(position);
        expected += Position.size(position);
      }
    }
    return copiedBytes == expected;
  }

  /** Returns whether all live messages were found. */
  private boolean copy(Segment segment) throws IOException {
    OffsetSet dead = deadOffsets.get(segment);
    RecordScanner.Receiver receiver =
        new RecordScanner.Receiver() {
          @Override
          public void record(long offset, byte[] bytes, int at, int length) throws IOException {
            if (RecordFormat.isMessage(bytes, at) && !dead.contains(offset)) {
              RecordFormat.read(bytes, at, length, record);
              copyRecord(Position.of(segment.slot, offset, length));
            }
          }

          @Override
          public void lost() {
            // the count of bytes tells whether a live message was there
          }
        };
    copiedBytes = 0;
    Journal.Segment source = new Journal.Segment(segment.number, segment.size());
    new RecordScanner(files.of(segment), source, 0, secret, receiver)
        .run(0, segment.before, segment.last());
    return copiedBytes == liveBytes.get(segment);
  }

  private void copyRecord(long position) throws IOException {
    DataKey key = Envelope.isEncrypted(record) ? keys.get(Envelope.keyId(record)) : null;
    try {
      decoder.decode(record, true);
    } catch (IOException undecodable) {
      return; // the count of bytes tells, and the segment is reported as damaged
    }
    if (record.stream() != stream || key != former.key()) {
      stream = record.stream();
      former = key == former.key() ? former : new Encoding(Codec.NONE, key);
      encoding = encodings.of(stream, former);
    }
    output.add(record, encoding, position);
    copiedBytes += Position.size(position);
  }

  private void copy(Chunk chunk) throws IOException {
    BitSet dead = deadOrdinals.get(chunk);
    Encoding to = encodings.of(chunk.stream(), new Encoding(chunk.descriptor.codec(), chunk.key));
    ChunkReader reader = files.reader(chunk, frames);
    if (indexes.containsKey(chunk)) {
      ChunkIndex index = reader.index(message -> false);
      if (index.lacksAny(ordinal -> !dead.get(ordinal))) {
        throw chunk.lacksEntries();
      }
      indexes.put(chunk, index);
    }
    BlockTable table = reader.table();
    ChunkMessage found = new ChunkMessage();
    for (int ordinal = dead.nextClearBit(0); ordinal < chunk.descriptor.count(); ) {
      MessageBlock block = reader.block(table, table.blockOf(ordinal), reader::scratch);
      for (; ordinal < block.limit(); ordinal = dead.nextClearBit(ordinal + 1)) {
        if (block.read(ordinal, found)) {
          Message message = record.of(chunk.stream(), found).message();
          int length = message.subjectLength() + message.headerLength() + message.payloadLength();
          output.add(record, to, chunk.position(ordinal, length));
        } else {
          damagedMessages.computeIfAbsent(chunk, any -> new BitSet()).set(ordinal);
        }
      }
    }
  }
}
