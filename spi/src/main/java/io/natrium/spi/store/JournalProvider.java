package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens journals of one kind. A persistence plugin publishes one as a service; JetStream keeps its
 * streams in the journals that it opens.
 */
@Stable
public interface JournalProvider {

  /** The kind of journal, by which {@code jetstream { journal: KIND }} chooses it. */
  String kind();

  /**
   * Says that a journal may be opened soon, so that a provider with a slow library can load it in
   * the background. Must not block. Thread: any.
   */
  default void prepare() {}

  /**
   * Why journals of this kind are unsafe on the file system of a directory; empty if they are safe.
   * The directory need not exist, and nothing is left in it. May block.
   */
  default Optional<String> unsafeIn(Path directory) {
    return Optional.empty();
  }

  /**
   * Opens the journal of a directory, which exists, is locked by the caller, and may hold segments
   * of an earlier process. They are on stable storage when this returns. May block.
   *
   * @param segmentSize bytes after which a segment is full; a batch that is larger gets a segment
   *     of its own
   * @throws IOException if the directory cannot be used; nothing in it is changed then
   */
  Journal open(Path directory, long segmentSize) throws IOException;
}
