package io.natrium.shared.log.journal;

import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the files of a store are not those that its next start would find. Writes to open
 * files would go on succeeding. A loss is final, and ends all journals of the store. Thread: any.
 */
public final class StoreGuard {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final Set<FileIdentity> directories = new CopyOnWriteArraySet<>();
  private final Set<GuardedJournal> journals = new CopyOnWriteArraySet<>();
  private final CompletableFuture<String> loss = new CompletableFuture<>();

  /** Requires a directory to stay from now on. Blocks. */
  public void watch(Path directory) throws IOException {
    directories.add(FileIdentity.of(directory));
  }

  public List<FileIdentity> directories() {
    return List.copyOf(directories);
  }

  /** What has happened to the store, empty while it is in place. */
  public Optional<String> loss() {
    return Optional.ofNullable(loss.getNow(null));
  }

  /** Tells of the loss on the thread that finds it, which the listener must not block. */
  public void onLoss(Consumer<String> listener) {
    loss.thenAccept(listener);
  }

  /** A provider whose journals are watched. */
  public JournalProvider around(JournalProvider provider) {
    return new JournalProvider() {
      @Override
      public String kind() {
        return provider.kind();
      }

      @Override
      public Journal open(Path directory, long segmentSize) throws IOException {
        checkDirectories();
        watch(directory);
        GuardedJournal journal =
            GuardedJournal.open(StoreGuard.this, provider, directory, segmentSize);
        journals.add(journal);
        return journal;
      }
    };
  }

  /** Throws unless all directories are in place. Blocks. */
  public void checkDirectories() throws IOException {
    refuseIfLost();
    for (FileIdentity directory : directories) {
      if (!directory.isInPlace()) {
        throw lose(directory.path());
      }
    }
  }

  /** Looks at the directories and the files in use. Blocks. */
  public void inspect() {
    try {
      checkDirectories();
      for (GuardedJournal journal : journals) {
        journal.inspect();
      }
    } catch (IOException e) {
      LOG.trace("The store is lost, or the file system cannot tell", e);
    }
  }

  void refuseIfLost() throws IOException {
    if (loss.isDone()) {
      throw new IOException(loss.join());
    }
  }

  /** Ends the store, because one of its files is not its own any more. */
  public void replaced(Path path) {
    loss.complete(path + " was deleted, replaced or unmounted");
  }

  IOException lose(Path path) {
    replaced(path);
    return new IOException(loss.join());
  }

  void forget(GuardedJournal closed) {
    journals.remove(closed);
  }
}
