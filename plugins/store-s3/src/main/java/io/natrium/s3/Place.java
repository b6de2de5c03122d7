package io.natrium.s3;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;

/** Where the objects of an archive are. Immutable. */
sealed interface Place permits Bucket, Place.Directory {
  /**
   * Reads the files that it names, and returns what makes its store. Contacts nobody.
   *
   * @throws IOException if a file cannot be read
   */
  Function<Requests, ArchiveStore> prepare() throws IOException;

  /** A directory that every server has mounted. */
  record Directory(String path) implements Place {
    @Override
    public Function<Requests, ArchiveStore> prepare() throws IOException {
      try {
        Path root = Path.of(path);
        return requests -> new DirectoryStore(root, requests);
      } catch (IllegalArgumentException e) {
        throw new IOException("directory is no valid path", e);
      }
    }
  }

  /** Reads the keys of an archive's block that say where it is. */
  static Place read(ConfigFields fields, Map<String, String> environment) {
    return fields.has("directory")
        ? new Directory(Bucket.required(fields, "directory", ""))
        : Bucket.read(fields, environment);
  }
}
