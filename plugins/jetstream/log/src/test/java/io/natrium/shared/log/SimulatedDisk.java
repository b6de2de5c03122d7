package io.natrium.shared.log;

import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.journal.AdoptingJournal;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A disk in memory on which a process can be killed and the power can go: then a page that was
 * written since the last force is there as it is now or as it was forced, at random.
 */
public final class SimulatedDisk implements JournalProvider {

  private static final int PAGE = 4096;

  private static final class File {
    byte[] bytes = new byte[PAGE];
    int size;

    /** Bytes from the start that are on stable storage. */
    int forced;
  }

  private final Map<Path, TreeMap<Integer, File>> directories = new TreeMap<>();
  private int generation;

  /** Bytes that can still be written. */
  public long room = Long.MAX_VALUE;

  /** A file on the true disk whose size can be written too once it shrinks. */
  Path reserve;

  long reserved;

  public boolean isForceFailing;
  public boolean isReadFailing;

  /** Runs before each change, so that a test can end the process between any two. */
  public Runnable beforeChange = () -> {};

  public Runnable onAdoption = () -> {};

  /** Offset of a page that cannot be read, in any file, or -1. */
  long badPage = -1;

  private long room() {
    return reserve == null ? room : room + reserved - reserve.toFile().length();
  }

  @Override
  public String kind() {
    return "simulated";
  }

  @Override
  public synchronized Journal open(Path directory, long segmentSize) {
    return new Folder(directories.computeIfAbsent(directory, path -> new TreeMap<>()));
  }

  /** Copies all files of one store into another disk, as a snapshot of the volume would. */
  public synchronized void copyTo(SimulatedDisk other, Path from, Path to) {
    other.room = room;
    directories.forEach(
        (path, files) -> {
          TreeMap<Integer, File> copies = new TreeMap<>();
          files.forEach(
              (number, file) -> {
                File copy = new File();
                copy.bytes = file.bytes.clone();
                copy.size = file.size;
                copy.forced = file.size;
                copies.put(number, copy);
              });
          other.directories.put(to.resolve(from.relativize(path)), copies);
        });
  }

  /** Ends the process: what it has open is of no effect any more. */
  public synchronized void kill() {
    generation++;
  }

  /** Ends the process and the system. */
  public synchronized void cutPower(Random random) {
    generation++;
    for (TreeMap<Integer, File> files : directories.values()) {
      files.values().removeIf(file -> file.forced == 0 && random.nextBoolean());
      for (File file : files.values()) {
        byte[] image = Arrays.copyOf(file.bytes, file.size);
        Arrays.fill(image, file.forced, file.size, (byte) 0);
        int size = file.forced;
        for (int page = 0; page < file.size; page += PAGE) {
          int end = Math.min(page + PAGE, file.size);
          if (random.nextBoolean()) {
            System.arraycopy(file.bytes, page, image, page, end - page);
            size = Math.max(size, end);
          }
        }
        file.bytes = Arrays.copyOf(image, Math.max(size, PAGE));
        file.size = size;
        file.forced = size;
      }
    }
  }

  /** Ends the process and the system before the last bytes of all segments were written. */
  synchronized void cutEnd(int bytes) {
    generation++;
    for (TreeMap<Integer, File> files : directories.values()) {
      if (!files.isEmpty()) {
        File last = files.lastEntry().getValue();
        last.size = Math.max(0, last.size - bytes);
        last.bytes = Arrays.copyOf(last.bytes, Math.max(last.size, PAGE));
        last.forced = last.size;
      }
    }
  }

  private List<File> files() {
    return directories.values().stream().flatMap(files -> files.values().stream()).toList();
  }

  public synchronized int fileCount() {
    return files().size();
  }

  /** Whether any file has a text in ISO 8859-1. */
  public synchronized boolean contains(String text) {
    return files().stream().anyMatch(file -> text(file).contains(text));
  }

  /** Damages every copy of a text in ISO 8859-1. */
  public synchronized void damage(String text) {
    for (File file : files()) {
      String content = text(file);
      for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
        file.bytes[at] ^= 1;
      }
    }
  }

  /** Zeroes some bytes up to each place where a text ends. */
  public synchronized void zeroBefore(String text, int length) {
    for (File file : files()) {
      String content = text(file);
      for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
        Arrays.fill(file.bytes, Math.max(0, at - length), at + text.length(), (byte) 0);
      }
    }
  }

  /** Damages a few neighbouring bytes in the last file of a directory. */
  public synchronized void damageLastFile(Path directory, Random random) {
    Map.Entry<Integer, File> last = directories.get(directory).lastEntry();
    if (last != null && last.getValue().size > 0) {
      File file = last.getValue();
      int from = random.nextInt(file.size);
      int to = Math.min(file.size, from + 1 + random.nextInt(200));
      for (int at = from; at < to; at++) {
        file.bytes[at] ^= 1;
      }
    }
  }

  private static String text(File file) {
    return new String(file.bytes, 0, file.size, StandardCharsets.ISO_8859_1);
  }

  private final class Folder implements AdoptingJournal {
    private final TreeMap<Integer, File> files;
    private final int born = generation;
    private int current;

    Folder(TreeMap<Integer, File> files) {
      this.files = files;
      synchronized (SimulatedDisk.this) {
        files.values().forEach(file -> file.forced = file.size);
      }
    }

    private void check() throws IOException {
      if (born != generation) {
        throw new IOException("The process was killed");
      }
    }

    @Override
    public List<Segment> segments() {
      synchronized (SimulatedDisk.this) {
        List<Segment> all = new ArrayList<>();
        files.forEach((number, file) -> all.add(new Segment(number, file.size)));
        return all;
      }
    }

    @Override
    public long append(ByteBuffer batch) throws IOException {
      synchronized (SimulatedDisk.this) {
        beforeChange.run();
        check();
        if (batch.remaining() > room()) {
          throw new IOException("No space left on device");
        }
        room -= batch.remaining();
        if (current == 0) {
          current = files.isEmpty() ? 1 : files.lastKey() + 1;
          files.put(current, new File());
        }
        File file = files.get(current);
        int at = file.size;
        file.size += batch.remaining();
        if (file.bytes.length < file.size) {
          file.bytes = Arrays.copyOf(file.bytes, file.size * 2);
        }
        batch.get(file.bytes, at, batch.remaining());
        return Journal.position(current, at);
      }
    }

    @Override
    public void roll() {
      current = 0;
    }

    @Override
    public void force() throws IOException {
      synchronized (SimulatedDisk.this) {
        beforeChange.run();
        check();
        if (isForceFailing) {
          throw new IOException("Input/output error");
        }
        files.values().forEach(file -> file.forced = file.size);
      }
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      synchronized (SimulatedDisk.this) {
        check();
        File file = files.get(Journal.segment(position));
        int from = (int) Journal.offset(position);
        if (file == null || from >= file.size) {
          return -1;
        }
        int length = Math.min(into.remaining(), file.size - from);
        if (isReadFailing || badPage >= 0 && from < badPage + PAGE && from + length > badPage) {
          throw new IOException("Input/output error");
        }
        into.put(file.bytes, from, length);
        return length;
      }
    }

    @Override
    public void overwrite(long position, ByteBuffer with) throws IOException {
      synchronized (SimulatedDisk.this) {
        beforeChange.run();
        check();
        File file = files.get(Journal.segment(position));
        int from = (int) Journal.offset(position);
        int length = with.remaining();
        with.get(file.bytes, from, length);
      }
    }

    @Override
    public void delete(int segment) throws IOException {
      synchronized (SimulatedDisk.this) {
        beforeChange.run();
        check();
        File file = files.remove(segment);
        room += file == null || room == Long.MAX_VALUE || files().contains(file) ? 0 : file.size;
      }
    }

    @Override
    public boolean adopt(String kind, Path folder, Segment segment) throws IOException {
      synchronized (SimulatedDisk.this) {
        beforeChange.run();
        check();
        File file = directories.getOrDefault(folder, new TreeMap<>()).get(segment.number());
        if (file == null || file.size != segment.size()) {
          return false;
        }
        current = files.isEmpty() ? 1 : files.lastKey() + 1;
        files.put(current, file);
        onAdoption.run();
        return true;
      }
    }

    @Override
    public boolean clear(int number, List<AdoptingJournal.Range> ranges) throws IOException {
      for (AdoptingJournal.Range range : ranges) {
        overwrite(Journal.position(number, range.offset()), ByteBuffer.allocate(range.length()));
      }
      return true;
    }

    @Override
    public void close() {}
  }
}
