package io.natrium.jetstream;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.natrium.shared.log.files.StoreOwner;
import io.natrium.shared.log.tool.StoreBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The temporary directory of a sandbox. Blocks. Thread: one at a time. */
record SandboxFolder(Path root, StoreClaim claim) {

  private static final Logger LOG = LoggerFactory.getLogger(SandboxFolder.class);
  private static final String PREFIX = "natrium-sandbox-";

  /** Made only after the claim, so a folder that has it and no claim is abandoned. */
  private static final String STORE = "store";

  /** With less, a store may log that its disk is short of space. */
  private static final long MIN_FREE = 256L << 20;

  /** Also deletes those of killed servers. Empty if the parent is read-only or nearly full. */
  static Optional<SandboxFolder> in(Path parent) {
    try {
      if (parent.toFile().getUsableSpace() < MIN_FREE) {
        return Optional.empty();
      }
      Path root = Files.createTempDirectory(parent, PREFIX);
      deleteAbandoned(root, PREFIX, STORE, other -> other.resolve(STORE));
      return take(root);
    } catch (IOException e) {
      LOG.debug("A sandbox gets no directory: {}", e.toString());
      return Optional.empty();
    }
  }

  private static Optional<SandboxFolder> take(Path root) throws IOException {
    return StoreClaim.take(root).map(claim -> new SandboxFolder(root, claim));
  }

  /** Deletes this user's folders beside one, if they have the prefix and the mark but no claim. */
  static void deleteAbandoned(Path own, String prefix, String mark, UnaryOperator<Path> store) {
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(own.toAbsolutePath().getParent(), prefix + "[0-9]*")) {
      for (Path other : all) {
        if (Files.isDirectory(other, NOFOLLOW_LINKS)
            && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(own))
            && Files.exists(other.resolve(mark))
            && !StoreOwner.isTaken(store.apply(other))) {
          take(other).ifPresent(SandboxFolder::delete);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("Abandoned folders were not deleted: {}", e.toString());
    }
  }

  Path store() {
    return root.resolve(STORE);
  }

  void delete() {
    try {
      claim.close(); // Windows deletes no locked file
      StoreBackup.clear(root);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("The sandbox {} was not deleted: {}", root, e.toString());
    }
  }
}
