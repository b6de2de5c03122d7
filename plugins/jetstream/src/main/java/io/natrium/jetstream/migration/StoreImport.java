package io.natrium.jetstream.migration;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.json.JsonException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Copies all streams of a nats-server, and leaves its files as they are. Its methods block.
 *
 * @param from the folder {@code jetstream} in a {@code store_dir}
 * @param progress is given a line for each stream and each damage
 */
record StoreImport(Path from, boolean skipsDamage, Consumer<String> progress) {

  /** Makes the store, whole or not at all, and returns the number of its streams. */
  long copyTo(Path target, Encryption encryption) throws IOException {
    Map<Path, String> before = versions(from);
    if (before.isEmpty()) {
      throw new IOException("no streams found; name the store_dir, which has the folder jetstream");
    }
    long number = 0;
    try (NewStore store = new NewStore(target, encryption)) {
      for (StreamFolder folder : StreamFolder.all(from)) {
        try {
          StreamImport stream = new StreamImport(folder, what -> damaged(folder, what));
          if (stream.readConfig()) {
            progress.accept(folder + ": " + stream.run(store, ++number));
          }
        } catch (IOException | JsonException e) {
          requireUnchanged(from, before); // half a record of a running server is no damage
          throw new IOException("nothing is imported because of " + folder + ": " + reason(e), e);
        }
      }
      requireUnchanged(from, before);
      store.finish();
    }
    return number;
  }

  /** nats-server does not lock its store, so only its writes show that it runs. */
  private static void requireUnchanged(Path from, Map<Path, String> before) throws IOException {
    if (!versions(from).equals(before)) {
      throw new IOException("nothing is imported because the files change: stop nats-server first");
    }
  }

  private static Map<Path, String> versions(Path from) throws IOException {
    Map<Path, String> versions = new HashMap<>();
    for (StreamFolder folder : StreamFolder.all(from)) {
      for (Path file : folder.files().values()) {
        versions.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return versions;
  }

  static String reason(Exception e) {
    if (e instanceof AccessDeniedException denied) {
      return "permission denied: " + denied.getFile();
    }
    return e instanceof FileSystemException ? e.toString() : e.getMessage();
  }

  private void damaged(StreamFolder stream, String what) throws IOException {
    if (!skipsDamage) {
      throw new IOException(what + "; natrium import-store --skip-damaged imports the rest");
    }
    progress.accept("DAMAGED " + stream + ": " + what);
  }
}
