package io.natrium.s3;

import io.natrium.spi.plugin.Handover;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Objects as files below a directory. It never creates that directory: where a file system is not
 * mounted, requests fail, and neither miss objects nor write to the disk underneath. Thread: any.
 */
final class DirectoryStore implements ArchiveStore {
  private static final String DRAFT = ".draft-";

  /** A draft that has not grown for so long is that of a server that has crashed. */
  private static final Duration MAX_DRAFT_AGE = Duration.ofMinutes(1);

  /** The JDK copies through a direct buffer of the size of each call, and keeps it. */
  private static final int PIECE = 128 << 10;

  private static final int ATTEMPTS = 3;

  private final Path root;
  private final Requests requests;

  /** Null until the directory was seen. */
  private volatile @Nullable FileIdentity known;

  private volatile Consumer<FileIdentity> onFound = found -> {};

  DirectoryStore(Path root, Requests requests) {
    this.root = root.toAbsolutePath();
    this.requests = requests;
  }

  /** Closes the accounts' folders to others, in the background, since a mount may hang. */
  CompletionStage<Path> restrict() {
    return requests.run(
        () -> {
          PrivateFiles.restrict(root, name -> name.matches("[0-9a-f]{24}"));
          return root;
        });
  }

  /** Goes on with the directory that this server has used before a reload. */
  void continueFrom(Handover handover) {
    String name = "store-s3.directory:" + root;
    FileIdentity.left(handover, name).forEach(former -> known = former);
    onFound = found -> FileIdentity.leave(handover, name, List.of(found));
  }

  /** A volume that is mounted again may have a new identity, but a bare mount point is empty. */
  private void requireRoot() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new Refusal("the directory is not there");
    }
    FileIdentity found = FileIdentity.of(root);
    FileIdentity former = known;
    if (!found.equals(former)) {
      if (former != null && isEmpty()) {
        throw new Refusal("the directory was unmounted or replaced by an empty one");
      }
      known = found;
      onFound.accept(found);
    }
  }

  private boolean isEmpty() throws IOException {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, Files::isDirectory)) {
      return !folders.iterator().hasNext();
    }
  }

  private Path file(String name) throws IOException {
    return root.resolve(ObjectNames.checked(name));
  }

  private static Path folderOf(Path file) {
    return Objects.requireNonNull(file.getParent());
  }

  @Override
  public CompletionStage<Void> put(String name, byte[] content) {
    return requests.upload(content.length, () -> write(file(name), content)).thenRun(() -> {});
  }

  private Path write(Path file, byte[] content) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        makeFolder(folderOf(file));
        writeOnce(file, content);
        requireRoot();
        return file;
      } catch (NoSuchFileException emptied) { // a deletion has removed the empty folder
        if (attempt == ATTEMPTS) {
          throw emptied;
        }
      }
    }
  }

  private void makeFolder(Path folder) throws IOException {
    if (folder.equals(root)) {
      requireRoot();
    } else {
      makeFolder(folderOf(folder));
      try {
        PrivateFiles.createDirectory(folder);
      } catch (FileAlreadyExistsException known) {
        // whoever has made it may not have synced its parent yet
      }
      SegmentFiles.forceDirectory(folderOf(folder));
    }
  }

  private static void writeOnce(Path file, byte[] content) throws IOException {
    Path draft = file.resolveSibling(DRAFT + UUID.randomUUID());
    try {
      try (FileChannel channel =
          PrivateFiles.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        for (int at = 0; at < content.length; ) {
          at += channel.write(ByteBuffer.wrap(content, at, Math.min(PIECE, content.length - at)));
        }
        channel.force(true);
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      SegmentFiles.forceDirectory(folderOf(file));
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  @Override
  public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
    return requests.download(length, () -> read(file(name), offset, length));
  }

  private Optional<byte[]> read(Path file, long offset, int length) throws IOException {
    requireRoot();
    try (FileChannel channel = FileChannel.open(file)) {
      byte[] bytes = new byte[(int) Math.max(0, Math.min(length, channel.size() - offset))];
      for (int at = 0; at < bytes.length; ) {
        ByteBuffer piece = ByteBuffer.wrap(bytes, at, Math.min(PIECE, bytes.length - at));
        int read = channel.read(piece, offset + at);
        if (read < 0) {
          throw new Refusal("the file has shrunk");
        }
        at += read;
      }
      return Optional.of(bytes);
    } catch (NoSuchFileException absent) {
      requireRoot();
      return Optional.empty();
    }
  }

  @Override
  public CompletionStage<Page> list(String prefix, String from) {
    return requests.run(
        () -> {
          List<Item> found = new ArrayList<>();
          collect(ObjectNames.checkedPrefix(prefix).replaceFirst("[^/]*$", ""), prefix, found);
          requireRoot();
          return new Page(found, "");
        });
  }

  private void collect(String folder, String prefix, List<Item> found) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
      for (Path file : files) {
        visit(file, folder, prefix, found);
      }
    } catch (NoSuchFileException | NotDirectoryException absent) {
      // no object has such a name
    }
  }

  private void visit(Path file, String folder, String prefix, List<Item> found) throws IOException {
    String part = String.valueOf(file.getFileName());
    String name = folder + part;
    try {
      if (part.startsWith(DRAFT)) {
        Instant written = Files.getLastModifiedTime(file).toInstant();
        if (written.plus(MAX_DRAFT_AGE).isBefore(Instant.now()) && Files.isWritable(root)) {
          Files.delete(file);
        }
      } else if (name.startsWith(prefix) && ObjectNames.isValid(name)) {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (attributes.isDirectory()) {
          collect(name + "/", prefix, found);
        } else {
          found.add(new Item(name, attributes.size()));
        }
      }
    } catch (NoSuchFileException deleted) {
      // since its folder was read
    }
  }

  @Override
  public CompletionStage<Void> delete(String name) {
    return requests.run(() -> remove(file(name))).thenRun(() -> {});
  }

  private boolean remove(Path file) throws IOException {
    requireRoot();
    boolean wasThere = Files.deleteIfExists(file);
    if (wasThere) {
      removeLoneDrafts(folderOf(file));
    }
    try {
      for (Path folder = folderOf(file); !folder.equals(root); folder = folderOf(folder)) {
        Files.deleteIfExists(folder);
      }
    } catch (DirectoryNotEmptyException inUse) {
      // the last deletion removes it
    }
    return wasThere;
  }

  /** Nobody may list an emptied folder again. A writer that is still alive tries again. */
  private static void removeLoneDrafts(Path folder) throws IOException {
    List<Path> drafts = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        if (!String.valueOf(file.getFileName()).startsWith(DRAFT)) {
          return;
        }
        drafts.add(file);
      }
    } catch (NoSuchFileException removed) {
      return; // by another deletion
    }
    for (Path draft : drafts) {
      Files.deleteIfExists(draft);
    }
  }
}
