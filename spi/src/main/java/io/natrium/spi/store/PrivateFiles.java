package io.natrium.spi.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.natrium.spi.Stable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps files from the other users of a machine. Directories are created with mode 700 and files
 * with 600. A directory that is closed to others passes the rights of its group on to them, as far
 * as the umask allows. Without POSIX modes, files get the system's defaults. Blocks. Thread: any.
 *
 * @since 1.5
 */
@Stable
public final class PrivateFiles {
  private static final int OWNER = 0b111_000_000;
  private static final int GROUP = 0b000_111_000;
  private static final int OTHERS = 0b000_000_111;
  private static final int READ_WRITE = 0b110_110_110;
  private static final int STICKY = 1 << 9;

  /** Those of {@code chmod}, with the setgid bit on which a Kubernetes {@code fsGroup} relies. */
  private static final int ALL_BITS = (1 << 12) - 1;

  /** The further entries of a large tree are protected by the directories above them. */
  private static final int MAX_RESTRICTED = 10_000;

  private PrivateFiles() {}

  /** Creates a directory and its parents, as far as they are missing, for their owner alone. */
  public static Path createDirectories(Path directory) throws IOException {
    return Files.createDirectories(directory, attributes(directory, OWNER));
  }

  /** Creates a directory within one that holds private files. */
  public static Path createDirectory(Path directory) throws IOException {
    return Files.createDirectory(directory, attributes(directory, modeFor(directory)));
  }

  /** Creates an empty file that its group may use too, as far as the umask allows. */
  public static Path createGroupFile(Path file) throws IOException {
    return Files.createFile(file, attributes(file, (OWNER | GROUP) & READ_WRITE));
  }

  /** Opens a file, which is private if the options create it. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(
        file, new HashSet<>(List.of(options)), attributes(file, modeFor(file) & READ_WRITE));
  }

  /** Writes a file. Without options, it is created or replaced. */
  public static Path write(Path file, byte[] content, OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    if (all.isEmpty()) {
      all.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING));
    }
    all.add(StandardOpenOption.WRITE);
    open(file, all.toArray(new OpenOption[0])).close();
    all.remove(StandardOpenOption.CREATE_NEW);
    return Files.write(file, content, all.toArray(new OpenOption[0])); // which no interrupt ends
  }

  /** Copies a file to a new one, which does not get its mode. */
  public static Path copy(Path from, Path to) throws IOException {
    try (FileChannel source = FileChannel.open(from)) {
      return copy(source, to);
    }
  }

  /** Copies all of an open file to a new one. */
  public static Path copy(FileChannel from, Path to) throws IOException {
    try (FileChannel copy = open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (from.transferTo(copy.position(), Integer.MAX_VALUE, copy) > 0) {
        // until the file ends
      }
    }
    return to;
  }

  /**
   * Takes the rights of others from a directory of the caller's, and from what it holds. Groups
   * keep theirs, and what may not be changed is left. One that is closed costs a single look.
   *
   * @return false if others still have rights to the directory itself
   */
  public static boolean restrict(Path directory) {
    if (isOpen(directory)) {
      close(directory);
      restrictBelow(List.of(directory));
    }
    return !isOpen(directory);
  }

  /**
   * The same for the caller's entries in a directory that others may use too. The directory itself
   * is closed with them only if it holds nothing else, and is neither sticky nor a mount point.
   *
   * @param isOwn tells the entries by their names
   */
  public static void restrict(Path directory, Predicate<String> isOwn) {
    if (!isOpen(directory)) {
      return;
    }
    List<Path> all = list(directory);
    List<Path> own = all.stream().filter(one -> isOwn.test(one.toFile().getName())).toList();
    // Another user may have placed a link here.
    List<Path> closed =
        own.stream().filter(one -> !Files.isSymbolicLink(one) && close(one)).toList();
    if (!closed.isEmpty() && own.size() == all.size() && !isShared(directory)) {
      close(directory);
    }
    restrictBelow(closed);
  }

  private static void restrictBelow(List<Path> roots) {
    Deque<Path> next = new ArrayDeque<>(roots);
    int left = MAX_RESTRICTED;
    while (!next.isEmpty() && left > 0) {
      for (Path entry : list(next.remove())) {
        if (--left > 0 && (!Files.isSymbolicLink(entry) || isOwnLink(entry)) && close(entry)) {
          next.add(entry);
        }
      }
    }
  }

  /** Such as that of a folder which has been moved to another disk. */
  private static boolean isOwnLink(Path link) {
    return Files.isDirectory(link) && number(link, "uid") == number(link, "uid", NOFOLLOW_LINKS);
  }

  private static boolean isShared(Path directory) {
    Path parent = directory.resolve("..");
    return (number(directory, "mode") & STICKY) != 0
        || number(directory, "dev") != number(parent, "dev");
  }

  private static List<Path> list(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? List.of() : List.of(names).stream().map(directory::resolve).toList();
  }

  /** Whether it has taken a right away. */
  private static boolean close(Path path) {
    long mode = number(path, "mode");
    if ((mode & OTHERS) == 0) {
      return false;
    }
    try {
      Files.setAttribute(path, "unix:mode", (int) mode & ALL_BITS & ~OTHERS);
      return true;
    } catch (IOException ofAnotherUser) {
      return false;
    }
  }

  /** Whether others have any right to a file or directory, by its own mode. */
  public static boolean isOpen(Path path) {
    return (number(path, "mode") & OTHERS) != 0;
  }

  private static int modeFor(Path entry) {
    Path parent = entry.toAbsolutePath().getParent();
    int mode = parent == null ? 0 : (int) number(parent, "mode");
    return (mode & OTHERS) == 0 ? OWNER | (mode & GROUP) : OWNER;
  }

  /** A field of {@code stat}; 0 if there is none, or no such file. */
  private static long number(Path path, String field, LinkOption... options) {
    try {
      return hasModes(path)
          ? ((Number) Files.getAttribute(path, "unix:" + field, options)).longValue()
          : 0;
    } catch (IOException absent) {
      return 0;
    }
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static FileAttribute<?>[] attributes(Path path, int mode) {
    if (!hasModes(path)) {
      return new FileAttribute<?>[0];
    }
    Set<PosixFilePermission> rights = EnumSet.noneOf(PosixFilePermission.class);
    int bit = 1 << 8;
    for (PosixFilePermission right : PosixFilePermission.values()) { // in the order of ls -l
      if ((mode & bit) != 0) {
        rights.add(right);
      }
      bit >>= 1;
    }
    return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(rights)};
  }
}
