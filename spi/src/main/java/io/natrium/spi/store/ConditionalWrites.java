package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Short texts in an {@link ArchiveStore} that are replaced by compare-and-set. They decide which of
 * two copies of a stream goes on. They are listed and deleted like other objects, and the store's
 * rules for names and failures apply. Thread: any.
 *
 * @since 1.1
 */
@Stable
public interface ConditionalWrites {

  /** The max bytes of a text, which is ASCII. */
  int MAX_LENGTH = 1024;

  /**
   * The content of an object.
   *
   * @param tag changes with the content, as an ETag does
   */
  record Version(String text, String tag) {}

  /** Reads an object, of a longer one only the start; empty if there is none. */
  CompletionStage<Optional<Version>> read(String name);

  /**
   * Stores a text durably if the object is still as it was read. A store that finds its server to
   * lack conditions stores it anyway.
   *
   * @param expected empty if there must be no such object
   * @return false if the object has changed, which an earlier attempt of this call may have done
   */
  CompletionStage<Boolean> replace(String name, Optional<Version> expected, String text);
}
