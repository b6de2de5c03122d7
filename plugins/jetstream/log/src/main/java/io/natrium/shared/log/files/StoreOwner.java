package io.natrium.shared.log.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.files.ProcessIdentity.Life;
import io.natrium.shared.log.journal.StoreGuard;
import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that names the process whose server uses a store. It backs up the store's locks, which
 * POSIX takes from a process as soon as any of its code has read and closed a lock file.
 *
 * <p>A process that gets a lock looks whether the named one still runs. If it cannot see that one,
 * it turns the file's first byte into a question mark, which a running server turns back within a
 * second. A server that was frozen for longer finds the file gone, and stops its store. Blocks.
 * Thread: any.
 */
public final class StoreOwner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");
  private static final String NAME = "OWNER";
  private static final Duration PATIENCE = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 20;
  private static final char ANSWER = '!';
  private static final char QUESTION = '?';

  /** What the file says. A copy of the store has another inode, and a snapshot another key. */
  private record Entry(boolean isAsked, ProcessIdentity process, String inode, String key) {
    private static final Pattern LINE =
        Pattern.compile("([!?]) (\\d+) (\\S+) (\\S+) (\\S+) (.+)\\n");

    static Entry own(Path store) throws IOException {
      boolean hasInodes = store.getFileSystem().supportedFileAttributeViews().contains("unix");
      Object inode = hasInodes ? Files.getAttribute(store, "unix:ino") : 0;
      return new Entry(
          false, ProcessIdentity.own(), inode.toString(), FileIdentity.of(store).key());
    }

    /** Empty if there is no file, or only what a power loss has left of it. */
    static Optional<Entry> read(Path store) throws IOException {
      Matcher line;
      try {
        line = LINE.matcher(Files.readString(store.resolve(NAME), ISO_8859_1));
      } catch (NoSuchFileException e) {
        return Optional.empty();
      }
      return Optional.of(line).filter(Matcher::matches).map(Entry::of);
    }

    private static Entry of(Matcher line) {
      return new Entry(
          line.group(1).charAt(0) == QUESTION,
          new ProcessIdentity(line.group(4), line.group(2), line.group(3)),
          line.group(5),
          line.group(6));
    }

    String line() {
      return ANSWER
          + " "
          + String.join(" ", process.id(), process.start(), process.scope(), inode, key)
          + "\n";
    }

    /** Whether another process uses the store that one has looked at with its own entry. */
    Life life(Entry own) {
      if (process.equals(own.process) || !inode.equals(own.inode)) {
        return Life.HAS_ENDED;
      }
      Life life = process.life();
      return life == Life.RUNS && !key.equals(own.key) ? Life.OUT_OF_SIGHT : life;
    }
  }

  private final Path store;

  /** Empty while it claims nothing. */
  private Optional<Entry> claim = Optional.empty();

  public StoreOwner(Path store) {
    this.store = store;
  }

  /**
   * Whether another process is known to run a server on a store. Asks nothing, and does not wait.
   */
  public static boolean isTaken(Path store) throws IOException {
    Optional<Entry> found = Files.isReadable(store) ? Entry.read(store) : Optional.empty();
    return found.isPresent() && found.get().life(Entry.own(store)) == Life.RUNS;
  }

  /** Whether no other process uses a store. The caller has the lock of one of its shards. */
  static boolean isFree(Path store) throws IOException {
    return isFree(store, PATIENCE);
  }

  static boolean isFree(Path store, Duration patience) throws IOException {
    Optional<Entry> found = Entry.read(store);
    if (found.isEmpty()) {
      return true;
    }
    Entry own = Entry.own(store);
    Life life = found.get().life(own);
    if (life == Life.HAS_ENDED) {
      return true;
    }
    try {
      mark(store, QUESTION);
    } catch (NoSuchFileException released) {
      return true;
    }
    // A process that seems to run is asked too, since a killed one loses its locks before it ends.
    for (long end = System.nanoTime() + patience.toNanos(); System.nanoTime() - end < 0; ) {
      pause();
      found = Entry.read(store);
      if (found.isEmpty() || found.get().life(own) == Life.HAS_ENDED) {
        return true;
      } else if (!found.get().isAsked()) {
        return false;
      }
    }
    if (life == Life.OUT_OF_SIGHT) {
      LOG.info("The former server of the store {} does not answer, so it has ended", store);
      Files.deleteIfExists(store.resolve(NAME));
    }
    return life == Life.OUT_OF_SIGHT;
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The former server of the store was not waited for");
    }
  }

  /** In place, which needs no space and keeps the user of the file. */
  private static void mark(Path store, char mark) throws IOException {
    Files.write(store.resolve(NAME), new byte[] {(byte) mark}, WRITE);
  }

  /** Names this process, which has the store's lock. A server starts on a full disk too. */
  public synchronized void claim() {
    try {
      Entry own = Entry.own(store);
      Files.deleteIfExists(store.resolve(NAME)); // it may be a hard link to the original of a copy
      PrivateFiles.write(store.resolve(NAME), own.line().getBytes(ISO_8859_1), CREATE_NEW);
      claim = Optional.of(own);
    } catch (IOException e) {
      LOG.warn("Only its lock keeps other servers from the store: {}", FailureText.of(e));
    }
  }

  /** Answers a question, or tells the guard that the store is lost. To be called each second. */
  public synchronized void confirm(StoreGuard guard) {
    try {
      if (claim.isEmpty()) {
        return;
      }
      Optional<Entry> found = readClaim();
      if (found.isEmpty()) {
        guard.checkDirectories(); // which has the better reason if the whole store is gone
        guard.replaced(store.resolve(NAME));
      } else if (found.get().isAsked()) {
        mark(store, ANSWER);
        LOG.warn("Another process has tried to open the store {}", store);
      }
    } catch (IOException e) {
      LOG.trace("The store is lost, or the file system cannot tell", e);
    }
  }

  private Optional<Entry> readClaim() throws IOException {
    return Entry.read(store).filter(found -> found.line().equals(claim.orElseThrow().line()));
  }

  /** Gives the store up, once nothing writes to it any more. */
  @Override
  public synchronized void close() {
    try {
      if (claim.isPresent() && readClaim().isPresent()) {
        Files.delete(store.resolve(NAME));
      }
    } catch (IOException e) {
      LOG.warn("Other processes may take the store for one in use: {}", FailureText.of(e));
    }
    claim = Optional.empty();
  }
}
