package io.natrium.shared.log.loss;

import io.natrium.shared.log.chunk.Bytes;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The numbers under which a file that was missing may come back. Checkpoints soon stop listing such
 * a file, so only this list tells it from the remains of a sealing. No new file gets one of these
 * numbers. Blocks; belongs to one thread at a time.
 */
public final class MissingFiles {
  static final String NAME = "MISSING";

  /** The order is part of the file format. */
  public static final List<String> FOLDERS = List.of("journal", "compacted", "chunks");

  /** Numbers that are left free above the known ones, for files that a lost checkpoint listed. */
  private static final int UNKNOWN_FILES = 1000;

  /** Likewise if no file is left to go by. */
  private static final int UNKNOWN_LOG = 1_000_000;

  private final CheckedFile file;

  /** By the index of the folder. */
  private Map<Long, Sequences> absent = new TreeMap<>();

  /** The sizes of the files that lacked their end, by {@link #key}. */
  private Map<Long, Long> cut = new TreeMap<>();

  /** Empty while there is no intact file. */
  private byte[] saved = {};

  /** Reads the list in the directory of a log. */
  public MissingFiles(Path shard) throws IOException {
    file = new CheckedFile(shard.resolve(NAME));
    Optional<Bytes> content = file.read();
    if (content.isPresent()) {
      absent = CheckedFile.getSequences(content.get());
      cut = CheckedFile.getNumbers(content.get());
      saved = bytes().toArray();
    }
  }

  /** Whether the list is stored. Releases up to 0.6.0 reported losses without one. */
  public boolean exists() {
    return saved.length > 0;
  }

  private Sequences absent(String folder) {
    return absent.getOrDefault((long) FOLDERS.indexOf(folder), new Sequences());
  }

  private static long key(String folder, int number) {
    return (long) FOLDERS.indexOf(folder) << Integer.SIZE | number;
  }

  /** The number above which new files begin, 0 if nothing was ever missing. */
  public int reserved(String folder) {
    return (int) absent(folder).last();
  }

  public boolean hasReturned(String folder, Journal.Segment found) {
    return found.size() > 0 && absent(folder).contains(found.number())
        || found.size() > cut.getOrDefault(key(folder, found.number()), Long.MAX_VALUE);
  }

  /** Notes that a file lacks its end. */
  public void addCut(String folder, Journal.Segment found) {
    cut.put(key(folder, found.number()), found.size());
  }

  /** Notes that any file of a folder may be missing, up to a known number and beyond. */
  public void addAllUpTo(String folder, int highest) {
    absent
        .computeIfAbsent((long) FOLDERS.indexOf(folder), any -> new Sequences())
        .add(1, highest + UNKNOWN_FILES);
  }

  /** Notes that the whole log is missing, so that any file may be. */
  public void addAll() {
    FOLDERS.forEach(folder -> addAllUpTo(folder, UNKNOWN_LOG));
  }

  /** Notes that the store uses a file. One that still lacks its end stays on the list. */
  public void remove(String folder, Journal.Segment used) {
    absent(folder).remove(used.number(), used.number());
    if (hasReturned(folder, used)) {
      cut.remove(key(folder, used.number()));
    }
  }

  /** Puts the list on stable storage, unless it is there. */
  public void save() throws IOException {
    Bytes content = bytes();
    if (!Arrays.equals(saved, content.toArray())) {
      file.write(content);
      saved = content.toArray();
    }
  }

  private Bytes bytes() {
    Bytes to = new Bytes();
    CheckedFile.putSequences(to, absent);
    CheckedFile.putNumbers(to, cut);
    return to;
  }
}
