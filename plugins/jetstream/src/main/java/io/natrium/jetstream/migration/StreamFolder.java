package io.natrium.jetstream.migration;

import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.blocks.StreamFiles;
import io.natrium.spi.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The folder of a stream of nats-server, {@code ACCOUNT/streams/NAME}. Its methods block. */
record StreamFolder(Path path) {

  /**
   * Lists the streams in the folder {@code jetstream} of a {@code store_dir}.
   *
   * @throws IOException also if an account cannot be read, since it may have streams
   */
  static List<StreamFolder> all(Path root) throws IOException {
    List<StreamFolder> found = new ArrayList<>();
    for (Path account : folders(root)) {
      if (!account.endsWith("lost+found")) {
        folders(account.resolve("streams")).forEach(each -> found.add(new StreamFolder(each)));
      }
    }
    return found;
  }

  /** The folders in one. nats-server puts a dot before those that it is about to delete. */
  private static List<Path> folders(Path parent) throws IOException {
    if (Files.notExists(parent)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(parent)) {
      return all.filter(each -> !Files.isRegularFile(each))
          .filter(each -> !each.getFileName().toString().startsWith("."))
          .sorted()
          .toList();
    }
  }

  /** Whether the folder {@code jetstream} has Raft groups, which are in the system account. */
  static boolean isOfCluster(Path root) throws IOException {
    return folders(root).stream().anyMatch(account -> Files.exists(account.resolve("_js_/_meta_")));
  }

  boolean isEncrypted() {
    return Files.exists(path.resolve("meta.key"));
  }

  Instant created() throws IOException {
    Path meta = path.resolve(StreamFiles.META);
    PartLimit limit = PartLimit.forHeap(MemoryBudget.ofJvm().total());
    limit.check(Files.size(meta));
    StreamFiles files =
        new StreamFiles(
            limit,
            damage -> {
              throw new IOException(damage);
            });
    files.survey(StreamFiles.META, Files.readAllBytes(meta));
    return files.createdAt();
  }

  String name() {
    return nameBelow(path.getParent(), path);
  }

  String account() {
    Path account = path.getParent().getParent();
    return nameBelow(account.getParent(), account);
  }

  /** The files by their relative names: the configuration first, the blocks ascending. */
  Map<String, Path> files() throws IOException {
    Map<String, Path> files =
        new TreeMap<>(
            Comparator.comparing((String name) -> !name.equals(StreamFiles.META))
                .thenComparingLong(StreamFiles::blockNumber)
                .thenComparing(Comparator.naturalOrder()));
    try (Stream<Path> all = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
      all.filter(Files::isRegularFile).forEach(file -> files.put(nameBelow(path, file), file));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return files;
  }

  /** nats-server writes names in UTF-8. A path decodes them by the locale, but its URI does not. */
  private static String nameBelow(Path folder, Path file) {
    URI relative = folder.toUri().relativize(file.toUri());
    return relative.getPath().replaceFirst("/$", "");
  }

  @Override
  public String toString() {
    return account() + " > " + name();
  }
}
