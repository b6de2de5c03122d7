package io.natrium.launcher.bundle;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists, copies and deletes the files of a bundle. */
final class FileTree {

  private FileTree() {}

  /** The sorted names of all files and directories below one, with slashes. Follows links. */
  static List<String> names(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
      return all.skip(1)
          .filter(Files::exists)
          .map(path -> root.relativize(path).toString().replace(File.separatorChar, '/'))
          .sorted()
          .toList();
    }
  }

  /** Copies a file or a directory. Links become copies, so that the bundle stands alone. */
  static void copy(Path from, Path to) throws IOException {
    copyOne(from, to);
    for (String name : names(from)) {
      copyOne(from.resolve(name), to.resolve(name));
    }
  }

  private static void copyOne(Path from, Path to) throws IOException {
    Files.copy(from, to);
    setMode(to, Files.isExecutable(from));
  }

  static Path createDirectory(Path directory) throws IOException {
    setMode(Files.createDirectories(directory), true);
    return directory;
  }

  /** Regardless of the umask: a server refuses plugins that others can write to. */
  static void setMode(Path path, boolean executable) throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(
          path, PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
    }
  }

  /** The bytes in a file or below a directory. */
  static long size(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Deletes a directory without following links. */
  static void delete(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }
}
