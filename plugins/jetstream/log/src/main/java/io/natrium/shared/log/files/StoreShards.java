package io.natrium.shared.log.files;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The directories of a store's logs. Shard 0 is the store's own directory, and the others are
 * within it. Each has its own lock, keys and segments, and none refers to another. Thread: any.
 */
public final class StoreShards {

  private static final String PREFIX = "shard-";
  private static final int MAX_NUMBER = 9;

  private StoreShards() {}

  /** The directory of a shard of streams. */
  public static Path of(Path store, int shard) {
    return shard == 0 ? store : store.resolve(PREFIX + shard);
  }

  /** The store to which the directory of a shard belongs. */
  static Path storeOf(Path shard) {
    Path path = shard.toAbsolutePath().normalize();
    Path parent = path.getParent();
    return parent != null && path.getFileName().toString().startsWith(PREFIX) ? parent : path;
  }

  /** The directory of the shard that holds nothing but the meta group. */
  public static Path meta(Path store) {
    return store.resolve(PREFIX + "meta");
  }

  /** The numbers of the shards that have a directory, and 0. Blocks. */
  public static SortedSet<Integer> numbers(Path store) throws IOException {
    SortedSet<Integer> numbers = new TreeSet<>(List.of(0));
    if (!Files.notExists(store)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(store, PREFIX + "[1-9]")) {
        for (Path shard : found) {
          numbers.add(Integer.valueOf(shard.getFileName().toString().substring(PREFIX.length())));
        }
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    return numbers;
  }

  /** The numbers of the shards that a store has; none if it has never been opened. Blocks. */
  public static SortedSet<Integer> existing(Path store) throws IOException {
    SortedSet<Integer> numbers = numbers(store);
    return numbers.size() == 1 && isBlank(store) ? new TreeSet<>() : numbers;
  }

  /** The directories that may have records: shard 0 first, the meta group's last. Blocks. */
  public static List<Path> written(Path store) throws IOException {
    List<Path> all = new ArrayList<>();
    numbers(store).forEach(shard -> all.add(of(store, shard)));
    all.add(meta(store));
    all.removeIf(shard -> !shard.equals(store) && isBlank(shard));
    return all;
  }

  /**
   * An empty file beside a shard's directory, which says that the shard has the only copy of a
   * stream.
   */
  public static Path usageMark(Path store, int shard) {
    return store.resolve("USES-" + shard);
  }

  /** The shards that are absent or blank in spite of that mark. Blocks. */
  public static List<Integer> lost(Path store) {
    List<Integer> lost = new ArrayList<>();
    for (int shard = 1; shard <= MAX_NUMBER; shard++) {
      if (Files.exists(usageMark(store, shard)) && isBlank(of(store, shard))) {
        lost.add(shard);
      }
    }
    return lost;
  }

  /** Whether a shard is absent, or its server ended while creating it. */
  private static boolean isBlank(Path shard) {
    String[] segments = shard.resolve("journal").toFile().list();
    return Files.notExists(shard.resolve("STORE")) && (segments == null || segments.length == 0);
  }
}
