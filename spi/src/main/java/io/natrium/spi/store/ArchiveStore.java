package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Immutable objects by name, such as a bucket of S3. JetStream keeps old messages there.
 *
 * <p>A name is at most 512 letters, digits and {@code -_./}. Slashes divide it into parts, of which
 * none is empty or begins with a dot. No name is also the first parts of another one.
 *
 * <p>Each call sees the effect of all that have completed, also those of other servers. No method
 * blocks, and every stage completes within a bounded time, also when the store's plugin stops. A
 * failure never looks like an object that is not there: the stage fails, with a message that has no
 * secret. Thread: any.
 */
@Stable
public interface ArchiveStore {
  /** An object with its length in bytes. */
  record Item(String name, long size) {}

  /**
   * A part of a listing. It may be empty although more follows.
   *
   * @param next what {@link #list} needs to go on, empty at the end
   */
  record Page(List<Item> items, String next) {
    /** Copies the items. */
    public Page {
      items = List.copyOf(items);
    }
  }

  /**
   * Stores an object durably, whole or not at all. After a failure it may be there, or appear
   * later. A name is only ever put with the same content.
   *
   * @param content up to 256 MiB; nobody changes the array
   */
  CompletionStage<Void> put(String name, byte[] content);

  /**
   * Reads a range of an object.
   *
   * @param length at least 1
   * @return the bytes, fewer or none only where the object ends; empty if there is no such object
   */
  CompletionStage<Optional<byte[]>> get(String name, long offset, int length);

  /**
   * Lists the objects whose names begin with a prefix, in no particular order.
   *
   * @param from empty to begin, then {@link Page#next}
   */
  CompletionStage<Page> list(String prefix, String from);

  /** Deletes an object. Succeeds if it is not there. */
  CompletionStage<Void> delete(String name);

  /**
   * Empty if the store cannot replace an object on a condition.
   *
   * @since 1.1
   */
  default Optional<ConditionalWrites> conditionalWrites() {
    return Optional.empty();
  }
}
