package io.natrium.shared.log.tool;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.StoreDirectory;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.RecordEncoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.wal.SegmentWriter;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills a new store with records, without a server. The first start applies them. The store appears
 * with {@link #finish}, whole or not at all. Blocks; belongs to one thread.
 */
public final class NewStore implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final long segmentSize = JournalLog.Settings.durable().segmentSize();
  private final long secret = StoreDirectory.newSecret();
  private final Path target;
  private final Path draft;

  /** The nearest directory that was there before. Its owner gets the store. */
  private final Path base;

  private final Encryption encryption;
  private final StoreFiles files;
  private final RecordEncoder encoder;
  private SegmentWriter segment;
  private long written;
  private boolean isFinished;

  /**
   * Begins a store.
   *
   * @throws IOException if there is one already
   */
  public NewStore(Path target, Encryption encryption) throws IOException {
    this.target = target;
    this.encryption = encryption;
    draft = target.resolveSibling(target.getFileName() + ".new");
    for (Path path : List.of(target, draft)) {
      if (Files.exists(path)) {
        throw new IOException(path + " exists already: move it away, or choose another directory");
      }
    }
    Path above = target.toAbsolutePath();
    while (!Files.exists(above)) {
      above = Objects.requireNonNull(above.getParent());
    }
    base = above;
    files = new StoreFiles(draft, new FileJournals(), segmentSize, encryption);
    encoder = new RecordEncoder(files.keys());
    segment = new SegmentWriter(files.journal(), secret, 0);
  }

  /** Copies a record. */
  public void add(Record record) throws IOException {
    files.directory().allow(record.type());
    Record stored = encoder.encode(record);
    segment.add(stored);
    written += RecordFormat.length(stored);
    if (written >= segmentSize) {
      written = 0;
      segment = new SegmentWriter(files.journal(), secret, segment.finish().orElseThrow().last());
    }
  }

  /** Puts the store on stable storage, and into its place. */
  public void finish() throws IOException {
    segment.finish();
    files.keys().save();
    files.directory().keepSecret(secret);
    files.directory().keep(encryption);
    isFinished = true;
    files.close();
    handOver();
    Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
    SegmentFiles.forceDirectory(target.toAbsolutePath().getParent());
  }

  /** Has no effect unless root fills the directory of another user. */
  private void handOver() {
    FileOwnership ownership = new FileOwnership(base);
    try {
      ownership.handOverAll(draft);
      for (Path made = draft.toAbsolutePath();
          made != null && !made.equals(base);
          made = made.getParent()) {
        ownership.handOver(made);
      }
    } catch (IOException e) {
      LOG.warn("The store does not get the owner of {}: {}", base, FailureText.of(e));
    }
  }

  /** Deletes a store that is not finished. */
  @Override
  public void close() throws IOException {
    if (!isFinished) {
      files.close();
      StoreBackup.clear(draft);
    }
  }
}
