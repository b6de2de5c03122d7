package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file for each upload in progress, by which the next start finds the chunks of a killed server.
 * A file is locked while its server lives, since servers may share a folder. Its first line is the
 * upload in JSON; a second line says that the description may have been sent. Owner: the sweeper's
 * thread, until its end.
 */
final class OpenUploads {
  private static final Logger LOG = LoggerFactory.getLogger(OpenUploads.class);
  private static final Pattern NUID = Pattern.compile("[0-9a-f]{32}");
  private static final int MAX_FILE_BYTES = 16 << 10;

  /** The chunks of one upload. */
  record Chunks(String account, String domain, String bucket, String nuid) {
    String subject() {
      return "$O." + bucket + ".C." + nuid;
    }

    String api(String operation) {
      return ApiPrefix.ofDomain(domain)
          .subject(operation + '.' + BucketObject.STREAM_PREFIX + bucket);
    }
  }

  /** An upload of a former start. */
  record Left(Chunks chunks, boolean wasCommitting) {}

  private Path folder;
  private final Map<String, FileChannel> files = new HashMap<>();

  /** The folder of each open file, which may be a former one. */
  private final Map<String, Path> folders = new HashMap<>();

  OpenUploads(Path folder) {
    this.folder = folder;
  }

  /** A folder that cannot be written does not stop uploads; the log then names their chunks. */
  synchronized void add(Chunks chunks) {
    try {
      PrivateFiles.createDirectories(folder);
      FileChannel file =
          PrivateFiles.open(
              folder.resolve(chunks.nuid), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      files.put(chunks.nuid, file);
      folders.put(chunks.nuid, folder);
      file.lock();
      append(
          file,
          new JsonOut()
              .tree(
                  Map.of(
                      "account", chunks.account, "domain", chunks.domain, "bucket", chunks.bucket))
              .text());
    } catch (IOException | OverlappingFileLockException failure) {
      warn(chunks, failure);
    }
  }

  synchronized void committing(Chunks chunks) {
    FileChannel file = files.get(chunks.nuid);
    try {
      if (file != null) {
        append(file, "committing");
      }
    } catch (IOException failure) {
      warn(chunks, failure);
    }
  }

  private static void append(FileChannel file, String line) throws IOException {
    Channels.newOutputStream(file).write((line + '\n').getBytes(UTF_8));
  }

  private void warn(Chunks chunks, Exception failure) {
    LOG.warn(
        "An HTTP upload cannot be recorded in {}, so a crash would leave its chunks {} in account {}: {}",
        folder,
        chunks.subject(),
        Quoted.of(chunks.account),
        failure.toString());
    remove(chunks.nuid);
  }

  synchronized void remove(String nuid) {
    Path own = folders.remove(nuid);
    try (FileChannel file = files.remove(nuid)) {
      if (file != null && own != null) {
        Files.deleteIfExists(own.resolve(nuid));
      }
    } catch (IOException failure) {
      LOG.warn("The record of an HTTP upload cannot be removed: {}", failure.toString());
    }
  }

  /** Uses a folder from now on, and takes over its uploads whose server is gone. */
  synchronized List<Left> recover(Path next, int max) {
    folder = next;
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    PrivateFiles.restrict(folder, NUID.asMatchPredicate());
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(path -> path.getFileName().toString())
          .filter(nuid -> NUID.matcher(nuid).matches() && !files.containsKey(nuid))
          .limit(max)
          .flatMap(nuid -> takeOver(nuid).stream())
          .toList();
    } catch (IOException | UncheckedIOException failure) {
      LOG.warn("The records of HTTP uploads in {} cannot be read: {}", folder, failure.toString());
      return List.of();
    }
  }

  private Optional<Left> takeOver(String nuid) {
    try {
      FileChannel file =
          FileChannel.open(
              folder.resolve(nuid),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              LinkOption.NOFOLLOW_LINKS);
      files.put(nuid, file);
      folders.put(nuid, folder);
      if (file.tryLock() != null) {
        String[] lines =
            new String(Channels.newInputStream(file).readNBytes(MAX_FILE_BYTES), UTF_8)
                .split("\n", 2);
        JsonObject upload = JsonObject.read(lines[0]);
        BucketObject.checkBucket(upload.text("bucket"));
        return Optional.of(
            new Left(
                new Chunks(
                    upload.text("account"), upload.text("domain"), upload.text("bucket"), nuid),
                lines.length > 1 && !lines[1].isEmpty()));
      }
    } catch (OverlappingFileLockException | NoSuchFileException ofLivingServer) {
      LOG.debug("The HTTP upload {} belongs to another server", nuid);
    } catch (IOException | JsonException | Problem damaged) {
      LOG.warn(
          "The record of an HTTP upload cannot be read, so chunks may be left on $O.*.C.{}: {}",
          nuid,
          Quoted.of(damaged.toString()));
      remove(nuid);
    }
    release(nuid);
    return Optional.empty();
  }

  /** Leaves a record to the next start. */
  synchronized void release(String nuid) {
    folders.remove(nuid);
    FileChannel file = files.remove(nuid);
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException failure) {
      LOG.warn("The record of an HTTP upload cannot be closed: {}", failure.toString());
    }
  }

  synchronized void close() {
    List.copyOf(files.keySet()).forEach(this::release);
  }
}
