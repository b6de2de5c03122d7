package io.natrium.shared.log.tool;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.loss.MissingFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives the files that a tool makes as root to the user of the server, who could not open them
 * otherwise. Blocks; belongs to one thread.
 */
final class FileOwnership {
  private static final String USER = "unix:uid";
  private static final String GROUP = "unix:gid";
  private static final int ROOT = 0;
  private static final List<String> WORK_FOLDERS = List.of("quarantine", "draft");

  private final Path model;

  /** The files that other users had before the tool ran. */
  private final Set<Path> formerlyForeign = new HashSet<>();

  /** Takes user and group from a file that the server has made, or a directory that is for it. */
  FileOwnership(Path model) {
    this.model = model;
  }

  /** Notes which files of a store are not the tool's doing, and stay as they are. */
  void exempt(Path store) throws IOException {
    for (Path shard : hasUsers() ? StoreShards.written(store) : List.<Path>of()) {
      for (Path folder : folders(shard)) {
        formerlyForeign.addAll(foreignIn(folder));
      }
    }
  }

  /** Hands over the files of a store, and describes the first that the server may not get. */
  List<String> handOverAll(Path store) throws IOException {
    List<String> problems = new ArrayList<>();
    for (Path shard : hasUsers() ? StoreShards.written(store) : List.<Path>of()) {
      for (Path folder : folders(shard)) {
        // The user of the server can make a symbolic link to a directory that is not theirs.
        if (Files.isSymbolicLink(folder) && !user(folder.toRealPath()).equals(wantedUser())) {
          continue;
        }
        for (Path file : foreignIn(folder)) {
          try {
            if (!formerlyForeign.contains(file) && !handOver(file)) {
              problems.add(file + ": it belongs to " + Files.getOwner(file, NOFOLLOW_LINKS));
            }
          } catch (IOException e) {
            problems.add(FailureText.of(e));
          }
        }
      }
    }
    return problems.stream().limit(1).toList();
  }

  /** Hands over a file of root's. False if it belongs to a third user, who may be the server's. */
  boolean handOver(Path file) throws IOException {
    if (!hasUsers() || user(file).equals(wantedUser())) {
      return true;
    }
    if (!user(file).equals(ROOT)) {
      return false;
    }
    Files.setAttribute(file, GROUP, Files.getAttribute(model, GROUP), NOFOLLOW_LINKS);
    Files.setAttribute(file, USER, wantedUser(), NOFOLLOW_LINKS);
    return true;
  }

  private boolean hasUsers() {
    return model.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private Object wantedUser() throws IOException {
    return Files.getAttribute(model, USER);
  }

  private static Object user(Path file) throws IOException {
    return Files.getAttribute(file, USER, NOFOLLOW_LINKS);
  }

  private static List<Path> folders(Path shard) {
    List<Path> folders = new ArrayList<>(List.of(shard));
    MissingFiles.FOLDERS.forEach(name -> folders.add(shard.resolve(name)));
    WORK_FOLDERS.forEach(name -> folders.add(shard.resolve(name)));
    folders.removeIf(folder -> !Files.isDirectory(folder));
    return folders;
  }

  private List<Path> foreignIn(Path folder) throws IOException {
    Object wanted = wantedUser();
    List<Path> foreign = new ArrayList<>();
    DirectoryStream.Filter<Path> isForeign =
        file -> {
          try {
            return !file.endsWith("lost+found") && !user(file).equals(wanted);
          } catch (NoSuchFileException deletedByTheServer) {
            return false;
          }
        };
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, isForeign)) {
      files.forEach(foreign::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return foreign;
  }
}
