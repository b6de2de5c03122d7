package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.shared.log.Packed;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of deleted streams. A file for each stream keeps the duty through restarts
 * and outages. It is written before the stream is deleted, and so counts only once the stream is
 * gone. Thread: any.
 */
final class Disposals {
  private static final Logger LOG = LoggerFactory.getLogger(Disposals.class);
  private static final long RETRY_MILLIS = 5_000;
  private static final Pattern PREFIX = Pattern.compile("[0-9a-f]{24}/[0-9a-f-]{36}/");
  private static final Pattern FILE = Pattern.compile("[0-9a-f]{24}_[0-9a-f-]{36}_([\\w-]+)");

  /** The objects of a stream in one archive. Its file has the lineage. */
  record Duty(Lineage lineage, String archive) {
    String prefix() {
      return lineage.prefix();
    }

    static List<Duty> of(Lineage lineage) {
      return PREFIX.matcher(lineage.prefix()).matches()
          ? lineage.archives().stream().map(name -> new Duty(lineage, name)).toList()
          : List.of();
    }
  }

  private final Path folder;
  private final Buckets buckets;
  private final Set<Path> running = ConcurrentHashMap.newKeySet();

  Disposals(Path folder, Buckets buckets) {
    this.folder = folder;
    this.buckets = buckets;
  }

  private Path file(Duty duty) {
    return folder.resolve(duty.prefix().replace('/', '_') + duty.archive());
  }

  /** Number of streams and archives that are not done yet. */
  int count() {
    return running.size();
  }

  /**
   * Goes on with the duties of an earlier start. Blocks.
   *
   * @param isLive whether a stream on this server has a prefix
   */
  void resume(Predicate<String> isLive) throws IOException {
    if (Files.notExists(folder)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : StreamSupport.stream(files.spliterator(), false).sorted().toList()) {
        Matcher parts = FILE.matcher(file.getFileName().toString());
        if (parts.matches()) {
          Duty duty = new Duty(read(file), parts.group(1));
          if (!file(duty).equals(file) || isLive.test(duty.prefix())) {
            Files.delete(file);
          } else {
            begin(duty);
          }
        }
      }
    }
    SegmentFiles.forceDirectory(folder);
  }

  private static Lineage read(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    try {
      return Lineage.read(new Packed(content, 0, content.length));
    } catch (IllegalArgumentException e) {
      LOG.error("{} is damaged, so the objects of a deleted stream stay", file);
      return Lineage.NONE;
    }
  }

  private void write(Duty duty) throws IOException {
    Packed content = new Packed();
    duty.lineage().write(content);
    Path draft = folder.resolve(file(duty).getFileName() + ".new");
    Files.write(
        draft,
        content.toArray(),
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
    Files.move(draft, file(duty), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Notes duties. Never fails, because a full disk must not keep a stream from being deleted. */
  CompletableFuture<Boolean> note(List<Duty> duties) {
    return change(
        () -> {
          Files.createDirectories(folder);
          SegmentFiles.forceDirectory(folder.resolve(".."));
          for (Duty duty : duties) {
            write(duty);
          }
          return true;
        });
  }

  /** Forgets duties that are done, or whose stream stays. Never fails. */
  CompletableFuture<Boolean> forget(List<Duty> duties) {
    return change(
        () -> {
          for (Duty duty : duties) {
            Files.deleteIfExists(file(duty));
          }
          return true;
        });
  }

  private CompletableFuture<Boolean> change(Callable<Boolean> files) {
    return buckets
        .work(
            () -> {
              synchronized (this) {
                files.call();
                SegmentFiles.forceDirectory(folder);
              }
              return true;
            })
        .exceptionally(
            failure -> {
              LOG.warn("Cannot change {}: {}", folder, Buckets.describe(failure));
              return false;
            });
  }

  /** Deletes the objects of a stream that is gone for good. */
  void begin(Duty duty) {
    if (running.add(file(duty))) {
      pass(duty, false);
    }
  }

  /** An upload that was under way may still arrive, so it ends only with a later, empty listing. */
  private void pass(Duty duty, boolean mayEnd) {
    Optional<Archive> archive = buckets.find(duty.archive());
    if (archive.isEmpty()) {
      buckets.later(RETRY_MILLIS, () -> pass(duty, mayEnd));
      return;
    }
    buckets
        .list(duty.archive(), duty.prefix())
        .thenCompose(
            found ->
                isForeign(duty, found.keySet())
                    ? CompletableFuture.completedFuture(true)
                    : delete(duty, found.keySet()).thenApply(done -> mayEnd && found.isEmpty()))
        .whenComplete(
            (isDone, failure) -> {
              if (failure != null) { // the buckets have reported it
                buckets.later(RETRY_MILLIS, () -> pass(duty, mayEnd));
              } else if (isDone) {
                forget(List.of(duty)).thenRun(() -> running.remove(file(duty)));
              } else {
                buckets.later(archive.get().sweepInterval().toMillis(), () -> pass(duty, true));
              }
            });
  }

  /** A replica that was further does the work then, or a restored copy still needs the objects. */
  private static boolean isForeign(Duty duty, Set<String> names) {
    boolean isForeign =
        names.stream()
            .anyMatch(name -> duty.lineage().isForeign(name.substring(duty.prefix().length())));
    if (isForeign) {
      LOG.info(
          "The objects {} in archive {} are left to another server, which has used them later",
          duty.prefix(),
          duty.archive());
    }
    return isForeign;
  }

  /** The manifests go first, so that no restore finds half a stream. */
  private CompletableFuture<Void> delete(Duty duty, Set<String> names) {
    Map<Boolean, List<String>> isManifest =
        names.stream()
            .collect(
                Collectors.partitioningBy(it -> it.startsWith(duty.prefix() + Lineage.MANIFEST)));
    return buckets
        .deleteAll(duty.archive(), isManifest.getOrDefault(true, List.of()))
        .thenCompose(
            done -> buckets.deleteAll(duty.archive(), isManifest.getOrDefault(false, List.of())));
  }
}
