package io.natrium.shared.log.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.shared.log.journal.HardLinks;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The folder of the files that a start or a repair could not use. Only an operator deletes them.
 * Blocks; belongs to one thread.
 */
public final class Quarantine {

  private static final String NAME = "quarantine";

  /**
   * Lists the files from which a repair has taken all that counts, so that nothing returns twice.
   */
  private static final String EXAMINED = "EXAMINED";

  private final StoreDirectory directory;
  private final boolean isReadOnly;

  /** The files that would be kept, if the store were not only looked at. */
  private final Set<Path> wanted = new TreeSet<>();

  Quarantine(StoreDirectory directory, boolean isReadOnly) {
    this.directory = directory;
    this.isReadOnly = isReadOnly;
  }

  public Path path() {
    return directory.path().resolve(NAME);
  }

  /** False only if it is known to be empty. */
  public boolean mayHaveFiles() {
    try {
      return !Files.notExists(path()) && !list(path(), "*").isEmpty();
    } catch (IOException unreadable) {
      return true;
    }
  }

  /** Keeps the file with a number in a folder of the store, and returns the quarantine's path. */
  Path keep(String folder, int number, long size) throws IOException {
    return keep(folder, number, size, true);
  }

  /** Keeps a file likewise that was missing. A segment is copied, since a recovery may clear it. */
  public Path keepReturned(String folder, Journal.Segment file) throws IOException {
    return keep(folder, file.number(), file.size(), folder.equals(StoreFiles.CHUNKS));
  }

  private Path keep(String folder, int number, long size, boolean mayLink) throws IOException {
    if (Files.isDirectory(directory.path().resolve(folder))) {
      for (Path file : list(directory.path().resolve(folder), SegmentFiles.name(number, "*"))) {
        if (isReadOnly) {
          wanted.add(file);
        } else {
          keep(file, folder + '-' + size + '-', mayLink);
        }
      }
    }
    return path();
  }

  private void keep(Path file, String prefix, boolean mayLink) throws IOException {
    Path kept = directory.directory(NAME).resolve(prefix + file.getFileName());
    // The numbers of deleted files are used again.
    for (int other = 2; Files.exists(kept) && Files.mismatch(file, kept) >= 0; other++) {
      kept = path().resolve(prefix + other + '-' + file.getFileName());
    }
    if (!Files.exists(kept) && !(mayLink && link(file, kept))) {
      try (FileChannel copy =
          FileChannel.open(PrivateFiles.copy(file, kept), StandardOpenOption.WRITE)) {
        copy.force(true);
      }
    }
    SegmentFiles.forceDirectory(path());
  }

  /** Only a link that an erasure can count keeps it from overwriting the file. */
  private static boolean link(Path file, Path kept) throws IOException {
    if (HardLinks.tryLink(file, kept) && HardLinks.count(file) > 1) {
      return true;
    }
    Files.deleteIfExists(kept);
    return false;
  }

  private static List<Path> list(Path folder, String glob) throws IOException {
    Set<Path> all = new TreeSet<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      found.forEach(all::add);
    }
    return new ArrayList<>(all);
  }

  private List<Path> all() throws IOException {
    return Files.notExists(path())
        ? new ArrayList<>()
        : list(path(), "{journal,compacted,chunks}-*");
  }

  public boolean isEmpty() throws IOException {
    return all().isEmpty();
  }

  /** Whether it has files, although no release that reports losses has run on the store. */
  public boolean isOfFormerRelease() throws IOException {
    return !isEmpty()
        && directory.lastSequences().isEmpty()
        && Files.notExists(directory.path().resolve(LossReport.FILES.get(0)));
  }

  /** The files that may have messages which the store lacks. */
  public List<Path> unexamined() throws IOException {
    List<Path> files = all();
    Path list = directory.path().resolve(EXAMINED);
    if (!files.isEmpty() && Files.exists(list)) {
      Set<String> examined = Set.copyOf(Files.readAllLines(list, ISO_8859_1));
      files.removeIf(file -> examined.contains(entry(file)));
    }
    files.addAll(wanted);
    return files;
  }

  /** With the time, because another file may get the name once an operator has deleted this one. */
  private static String entry(Path file) {
    return file.getFileName() + " " + file.toFile().lastModified() / 1000;
  }

  public void markExamined(List<Path> files) throws IOException {
    if (!files.isEmpty()) {
      PrivateFiles.write(
          directory.path().resolve(EXAMINED),
          files.stream()
              .map(file -> entry(file) + System.lineSeparator())
              .collect(Collectors.joining())
              .getBytes(StandardCharsets.UTF_8),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
    }
  }
}
