package io.natrium.shared.log.tool;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies a store that may be in use. Segments only grow until they are deleted; so a copy is a
 * store as after a power loss, provided that no segment went while the others were listed. That is
 * checked, and then done again. Belongs to one thread.
 */
public final class StoreBackup {

  /** An empty file of this name tells a server that its store is a backup. */
  public static final String MARKER = "COPY";

  private static final int TRIES = 5;

  private final Path from;
  private final Path to;

  public StoreBackup(Path from, Path to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Copies.
   *
   * @param warnings told of what it could not tidy up, which does not spoil the copy
   * @return places where records are lost, also in the original
   */
  public int run(Consumer<String> warnings) throws IOException {
    if (Files.exists(to)) {
      throw new IOException(to + " exists already");
    }
    int losses = 0;
    for (int i = 0; i < TRIES; i++) {
      PrivateFiles.createDirectories(to);
      try {
        try (PinnedFiles pinned = new PinnedFiles(from, warnings)) {
          copy(pinned);
        }
        try (StoreInventory copied =
            new StoreInventory(to, Encryption.NONE, (stream, record) -> {})) {
          losses = copied.losses() + (copied.lacksKeys() ? 1 : 0);
        }
        if (losses == 0) {
          return 0;
        }
      } catch (NoSuchFileException gone) {
        losses = -1;
      } catch (IOException e) {
        try {
          clear(to); // such as on a full disk, where a part would only block the next try
        } catch (IOException kept) {
          e.addSuppressed(kept);
        }
        throw e;
      }
      if (i < TRIES - 1 || losses < 0) {
        clear(to);
      }
    }
    if (losses < 0) {
      throw new IOException("The store changes too fast; try again");
    }
    return losses;
  }

  private void copy(PinnedFiles pinned) throws IOException {
    List<Path> folders = new ArrayList<>();
    List<Path> files = new ArrayList<>();
    for (String journal : new String[] {"journal", "compacted", StoreFiles.CHUNKS}) {
      if (!Files.notExists(from.resolve(journal))) {
        folders.add(to.resolve(journal));
        try (Stream<Path> all = Files.list(from.resolve(journal))) {
          for (Path file :
              all.filter(each -> !Files.isDirectory(each))
                  .sorted(Comparator.reverseOrder())
                  .toList()) {
            pinned.pin(file);
            files.add(file);
          }
        }
      }
    }
    for (Path folder : folders) {
      PrivateFiles.createDirectory(folder);
    }
    for (Path file : files) {
      Path copy = to.resolve(from.relativize(file));
      pinned.copy(file, copy);
      if (file.equals(files.get(0))) {
        // Now: no later record is in the copy, and a deleted stream soon loses its key.
        copyPresent(KeyFiles.NAMES);
      }
      force(copy);
    }
    copyPresent(LossReport.FILES);
    force(PrivateFiles.write(to.resolve(MARKER), new byte[0]));
    PrivateFiles.copy(from.resolve("STORE"), to.resolve("STORE"));
    force(to.resolve("STORE"));
  }

  private void copyPresent(List<String> names) throws IOException {
    for (String name : names) {
      if (!Files.notExists(from.resolve(name))) {
        force(PrivateFiles.copy(from.resolve(name), to.resolve(name)));
      }
    }
  }

  private static void force(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  public static void clear(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Whether a store is a backup on which no server has run yet. */
  public static boolean isUnused(Path store) throws IOException {
    Path marker = store.resolve(MARKER);
    return Files.isRegularFile(marker) && Files.size(marker) == 0;
  }
}
