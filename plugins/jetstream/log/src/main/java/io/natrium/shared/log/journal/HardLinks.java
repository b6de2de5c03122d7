package io.natrium.shared.log.journal;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Makes and counts the names of a file. Blocks. Thread: any. */
public final class HardLinks {
  private HardLinks() {}

  /** Gives a file a second name; false if the file system does not allow it. */
  public static boolean tryLink(Path file, Path link) throws IOException {
    try {
      Files.createLink(link, file);
      return true;
    } catch (NoSuchFileException gone) {
      throw gone;
    } catch (IOException | UnsupportedOperationException noLinks) {
      return false;
    }
  }

  static boolean areCounted(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /** How many names a file has; 1 if the system does not tell. */
  public static int count(Path file) throws IOException {
    return areCounted(file) ? (int) Files.getAttribute(file, "unix:nlink") : 1;
  }

  /** Whether a file has a second name that is in none of the given folders. */
  public static boolean hasNameOutside(Path file, List<Path> folders) throws IOException {
    int others = count(file) - 1;
    for (int at = 0; others > 0 && at < folders.size(); at++) {
      try (DirectoryStream<Path> names = Files.newDirectoryStream(folders.get(at), "[0-9]*")) {
        for (Path name : names) {
          others -= Files.isSameFile(name, file) ? 1 : 0;
        }
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    return others > 0;
  }
}
