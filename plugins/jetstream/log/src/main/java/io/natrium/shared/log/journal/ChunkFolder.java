package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of chunk files, which adopts segments with hard links. Threads: as {@link Journal}
 * says.
 */
final class ChunkFolder extends ForwardingJournal {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Another journal may encode its files, or use them again when their segments are deleted. */
  private static final Set<String> KINDS = Set.of("file", "chronicle");

  /** An adopted file keeps its extension, which tells whether Chronicle Queue can read it. */
  private static final List<String> EXTENSIONS = List.of("cq4", "seg");

  private static final int ZEROS = 64 << 10;

  private final Path directory;
  private final FileJournal files;

  ChunkFolder(Path directory, FileJournal files) {
    super(files);
    this.directory = directory;
    this.files = files;
  }

  @Override
  public boolean adopt(String kind, Path folder, Journal.Segment segment) throws IOException {
    Optional<String> extension = extensionIn(folder, segment.number());
    if (!KINDS.contains(kind) || !HardLinks.areCounted(directory) || extension.isEmpty()) {
      return false;
    }
    Path source = folder.resolve(SegmentFiles.name(segment.number(), extension.get()));
    // A longer file has yet to be truncated by its journal, which would cut the footers off. One
    // with another name may belong to a copy of the store.
    if (Files.size(source) != segment.size() || HardLinks.count(source) != 1) {
      return false;
    }
    Path link = files.nextFile(extension.get());
    FileChannel channel = null;
    try {
      channel = FileChannel.open(source, StandardOpenOption.WRITE);
      Files.createLink(link, source);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("Cannot link {}, so its messages are copied", source, e);
      if (channel != null) {
        channel.close();
      }
      return false;
    }
    files.begin(link, channel, segment.size());
    return true;
  }

  @Override
  public boolean clear(int number, List<AdoptingJournal.Range> ranges) throws IOException {
    Optional<Path> file =
        extensionIn(directory, number)
            .map(found -> directory.resolve(SegmentFiles.name(number, found)));
    if (file.isEmpty() || !HardLinks.areCounted(directory) || HardLinks.count(file.get()) != 1) {
      return false;
    }
    ByteBuffer zeros = ByteBuffer.allocate(ZEROS);
    try (FileChannel channel = FileChannel.open(file.get(), StandardOpenOption.WRITE)) {
      for (AdoptingJournal.Range range : ranges) {
        for (int done = 0; done < range.length(); ) {
          zeros.clear().limit(Math.min(ZEROS, range.length() - done));
          done += channel.write(zeros, range.offset() + done);
        }
      }
      channel.force(false);
    }
    return true;
  }

  private static Optional<String> extensionIn(Path folder, int number) {
    return EXTENSIONS.stream()
        .filter(each -> Files.exists(folder.resolve(SegmentFiles.name(number, each))))
        .findFirst();
  }
}
