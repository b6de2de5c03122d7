package io.natrium.shared.log.tool;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkScanner;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.format.CheckpointTypes;
import io.natrium.shared.log.format.RecordDecoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reads the intact records of the files in a quarantine. Blocks; belongs to one thread. */
public final class QuarantineReader {

  /**
   * Takes decoded records, which are borrowed. A message may have {@link
   * ChunkScanner#UNKNOWN_STREAM}.
   */
  public interface Receiver {
    void take(Record record) throws IOException;
  }

  private final List<Path> files;
  private final long secret;
  private final Map<Integer, DataKey> keys;
  private final RecordDecoder decoder;
  private final Record record = new Record();
  private final Set<Path> incomplete = new TreeSet<>();

  QuarantineReader(List<Path> files, long secret, Map<Integer, DataKey> keys) {
    this.files = files;
    this.secret = secret;
    this.keys = keys;
    decoder = new RecordDecoder(keys::get);
  }

  public List<Path> files() {
    return files;
  }

  /** The files of which it has skipped a damaged chunk, or something without a key. */
  public Set<Path> incomplete() {
    return incomplete;
  }

  /**
   * Passes the records of all streams, but no erased message and nothing of a {@link ShadowStream}.
   */
  public void read(Receiver receiver) throws IOException {
    Receiver ofStreams =
        found -> {
          boolean isShadow =
              found.type() == RecordType.MESSAGE && found.message().subjectLength() == 0;
          if (!isShadow && !ShadowStream.isShadow(found.stream())) {
            receiver.take(found);
          }
        };
    ChunkScanner chunks =
        new ChunkScanner(
            keys.values(), (stream, message) -> ofStreams.take(record.of(stream, message)));
    for (Path file : files) {
      if (!file.toString().endsWith(".chunk")) {
        readSegment(file, ofStreams);
      } else if (!chunks.scan(Files.readAllBytes(file))) {
        incomplete.add(file);
      }
    }
  }

  private void readSegment(Path file, Receiver receiver) throws IOException {
    RecordScanner.Receiver records =
        new RecordScanner.Receiver() {
          @Override
          public void record(long offset, byte[] bytes, int at, int length) throws IOException {
            if (CheckpointTypes.contains(bytes[at + 8]) || RecordFormat.isErased(bytes, at)) {
              return;
            }
            if (decoder.hasKey(RecordFormat.read(bytes, at, length, record))) {
              decoder.decode(record, true);
              receiver.take(record);
            } else {
              incomplete.add(file);
            }
          }

          @Override
          public void lost() {
            // an adopted segment has zeros in place of the other streams' records
          }
        };
    try (Journal journal = new OneFile(FileChannel.open(file))) {
      new RecordScanner(journal, new Journal.Segment(1, Files.size(file)), 0, secret, records)
          .run(0, 0, Long.MAX_VALUE);
    }
  }

  /** Lets a scanner read a file of any name. */
  private record OneFile(FileChannel file) implements Journal {
    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      int start = into.position();
      while (into.hasRemaining()
          && file.read(into, Journal.offset(position) + into.position() - start) > 0) {
        // until it is full or the file ends
      }
      return into.position() - start;
    }

    @Override
    public List<Journal.Segment> segments() {
      return List.of();
    }

    @Override
    public long append(ByteBuffer batch) {
      throw new NonWritableChannelException();
    }

    @Override
    public void overwrite(long position, ByteBuffer with) {
      throw new NonWritableChannelException();
    }

    @Override
    public void delete(int segment) {
      throw new NonWritableChannelException();
    }

    @Override
    public void roll() {}

    @Override
    public void force() {}

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
