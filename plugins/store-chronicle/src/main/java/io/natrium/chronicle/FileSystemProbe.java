package io.natrium.chronicle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a file system suits Chronicle Queue's mapped and linked files. Blocks. */
final class FileSystemProbe {

  private static final Logger LOG = LoggerFactory.getLogger(FileSystemProbe.class);

  /** Zeros that were written ahead reserve nothing here, since each overwrite needs new space. */
  private static final Set<String> COPY_ON_WRITE =
      Set.of("btrfs", "zfs", "bcachefs", "apfs", "refs", "f2fs", "nilfs2");

  /** A mapping faults here when the other side is away or full. */
  private static final Set<String> REMOTE =
      Set.of(
          "nfs",
          "nfs4",
          "cifs",
          "smb",
          "smb2",
          "smb3",
          "smbfs",
          "afpfs",
          "webdav",
          "9p",
          "virtiofs",
          "vboxsf",
          "drvfs",
          "ceph",
          "glusterfs",
          "lustre",
          "gpfs",
          "beegfs",
          "afs",
          "gfs2",
          "ocfs2");

  private FileSystemProbe() {}

  /** Why the file system of a directory, which need not exist, is unsafe; empty if it is safe. */
  static Optional<String> flaw(Path directory) {
    return flaw(directory, type(directory));
  }

  /** Likewise, for a caller that knows the {@link #type}. */
  static Optional<String> flaw(Path directory, String type) {
    if (directory.getFileSystem().getSeparator().equals("\\")) {
      return Optional.of("Windows neither deletes nor shortens a mapped file");
    }
    return flawOfType(type).or(() -> flawOfLinks(present(directory)));
  }

  private static Path present(Path directory) {
    Path present = directory.toAbsolutePath();
    while (!Files.exists(present) && present.getParent() != null) {
      present = present.getParent();
    }
    return present;
  }

  /** The type of the file system of a directory, which need not exist; empty if it is not known. */
  static String type(Path directory) {
    try {
      return Files.getFileStore(present(directory)).type();
    } catch (IOException noMountTable) {
      LOG.debug("The type of the file system of {} is not known", directory, noMountTable);
      return "";
    }
  }

  /** Whether it is a local file system on which a mapped file fails only if the disk is full. */
  static boolean copiesOnWrite(String type) {
    return COPY_ON_WRITE.contains(type.toLowerCase(Locale.ROOT));
  }

  static Optional<String> flawOfType(String type) {
    String name = type.toLowerCase(Locale.ROOT);
    if (copiesOnWrite(type)) {
      return Optional.of(
          type + " copies on write, so a full disk would crash the JVM through a mapped file");
    }
    if (REMOTE.contains(name) || name.contains("fuse")) {
      return Optional.of(
          type
              + " is a network or user-space file system, where a failed write to a mapped file would crash the JVM");
    }
    return Optional.empty();
  }

  private static Optional<String> flawOfLinks(Path directory) {
    Path file;
    try {
      file = Files.createTempFile(directory, ".natrium-probe", "");
    } catch (IOException unwritable) {
      // That stops every kind of journal, and the store reports it.
      LOG.debug("Hard links in {} cannot be tried", directory, unwritable);
      return Optional.empty();
    }
    Path link = file.resolveSibling(file.getFileName() + ".link");
    try {
      Files.createLink(link, file);
      return Optional.empty();
    } catch (IOException | UnsupportedOperationException refused) {
      return Optional.of("the file system makes no hard links (" + refused + ')');
    } finally {
      delete(link);
      delete(file);
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("The empty file {} cannot be deleted: {}", file, e.toString());
    }
  }
}
