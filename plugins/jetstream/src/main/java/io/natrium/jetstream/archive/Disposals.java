package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.shared.log.Packed;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The deleted streams whose objects are still in an archive. A file with the last manifest of each
 * keeps the duty through restarts and outages. It is written before the stream is deleted, and so
 * counts only once the stream is gone. Thread: any.
 */
final class Disposals {
  private static final Logger LOG = LoggerFactory.getLogger(Disposals.class);
  private static final Pattern PREFIX = Pattern.compile("[0-9a-f]{24}/[0-9a-f-]{36}/");

  /** A file of release 0.3.0 ends in the name of the archive, and has only the lineage. */
  private static final Pattern FILE =
      Pattern.compile("([0-9a-f]{24}_[0-9a-f-]{36}_)([\\w-]+|\\.manifest)");

  private static final String SUFFIX = ".manifest";

  private final Path folder;
  private final Archiving server;
  private final Set<Path> running = ConcurrentHashMap.newKeySet();

  Disposals(Path folder, Archiving server) {
    this.folder = folder;
    this.server = server;
  }

  private Path file(Manifest duty) {
    return folder.resolve(duty.lineage().prefix().replace('/', '_') + SUFFIX);
  }

  /** Number of streams that are not done yet. */
  int count() {
    return running.size();
  }

  /**
   * The last manifest of a stream; empty if the stream cannot be an owner.
   *
   * @param before what a restore is to bring back
   * @param after has the latest lineage
   * @param entries the objects to delete beside the chunks of {@code before}
   */
  Optional<Manifest> duty(Manifest before, Manifest after, List<LedgerEntry> entries) {
    Lineage lineage = after.lineage();
    if (!PREFIX.matcher(lineage.prefix()).matches()
        || lineage.marks().isEmpty()
        || server.backup().holds(lineage)) {
      return Optional.empty();
    }
    String archive = (before.chunks().isEmpty() ? after : before).location().archive();
    Location location = new Location(archive, after.location().id(), after.location().manifest());
    return Optional.of(
        before
            .with(
                lineage.ended(),
                location,
                new Manifest.Unused(entries, List.of(), server.date(), 0))
            .safeFor(server.encryption()));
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
        if (parts.matches() && isLive.test(parts.group(1).replace('_', '/'))) {
          Files.delete(file);
        } else if (parts.matches()) {
          resume(file, parts.group(2));
        }
      }
    }
    SegmentFiles.forceDirectory(folder);
  }

  private void resume(Path file, String suffix) {
    try {
      byte[] content = Files.readAllBytes(file);
      if (suffix.equals(SUFFIX)) {
        begin(Manifest.read(content, server.encryption()), 0);
      } else {
        LOG.info(
            "Release 0.3.0 has left {}. 'natrium store archived' lists any objects that stay",
            file);
        convert(file, Lineage.read(new Packed(content, 0, content.length)), suffix);
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.error(
          "The objects of a deleted stream stay, because {} cannot be read: {}",
          file,
          Buckets.describe(e));
    }
  }

  /**
   * Takes the objects for a file of release 0.3.0 from the stream's manifest, if that is still
   * there.
   */
  private void convert(Path file, Lineage lineage, String archive) {
    running.add(file);
    CompletableFuture<Boolean> converted =
        Folder.open(server.buckets(), archive, lineage.prefix())
            .map(
                objects ->
                    objects
                        .listManifests()
                        .thenCompose(
                            found ->
                                lineage.hasMarkOf(found.newest()) && found.has(found.newest())
                                    ? objects
                                        .read(found, server.encryption())
                                        .thenCompose(
                                            last ->
                                                adopt(
                                                    last.with(
                                                        lineage,
                                                        new Location(archive, "", ""),
                                                        last.unused())))
                                    : CompletableFuture.completedFuture(true)))
            .orElse(CompletableFuture.completedFuture(false));
    converted.whenComplete(
        (isDone, failure) -> {
          if (failure == null && isDone) {
            end(file);
          } else {
            LOG.debug("{} has to wait", file, failure);
            server.buckets().later(Disposal.RETRY_MILLIS, () -> convert(file, lineage, archive));
          }
        });
  }

  private CompletableFuture<Boolean> adopt(Manifest last) {
    return duty(last, last, List.of())
        .map(duty -> note(duty).whenComplete((noted, failure) -> begin(duty, 0)))
        .orElse(CompletableFuture.completedFuture(true));
  }

  /** Replaces a file, whole or not at all. The caller syncs its directory. */
  static Path replace(Path file, byte[] content) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    PrivateFiles.write(
        draft,
        content,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
    return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Notes a duty. Never fails, because a full disk must not keep a stream from being deleted. */
  CompletableFuture<Boolean> note(Manifest duty) {
    return change(
        () -> {
          if (!Files.isDirectory(folder)) {
            PrivateFiles.createDirectory(folder);
          }
          SegmentFiles.forceDirectory(folder.resolve(".."));
          return replace(file(duty), duty.write(server.encryption()));
        });
  }

  /** Forgets a duty that is done, or whose stream stays. */
  void forget(Manifest duty) {
    end(file(duty));
  }

  private void end(Path file) {
    change(() -> Files.deleteIfExists(file)).thenRun(() -> running.remove(file));
  }

  private CompletableFuture<Boolean> change(Callable<?> files) {
    return server
        .buckets()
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

  /**
   * Disposes of the objects of a stream that is gone for good.
   *
   * @param lagMillis for how long to leave each step to a replica that may know more
   */
  void begin(Manifest duty, long lagMillis) {
    if (running.add(file(duty))) {
      new Disposal(server, duty, lagMillis).start();
    }
  }
}
