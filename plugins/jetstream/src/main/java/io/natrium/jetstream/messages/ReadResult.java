package io.natrium.jetstream.messages;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;

/** The result of reading a stored message. */
public enum ReadResult {
  /** The message was read. */
  FOUND,
  /** The stream does not have the message. */
  DELETED,
  /** The message is being loaded, and the reader's waiter will be resumed. */
  PENDING,
  /**
   * The stream has the message and cannot read it at the moment. The caller must try again later or
   * report an error. It must not skip, delete or acknowledge the message, or answer "not found".
   */
  FAILED,
  /** The stored bytes are proved to be damaged, and no replica can supply the message. */
  CORRUPT;

  /** What a client is told when reading a message has {@link #FAILED}. */
  public static ApiException failure(long sequence) {
    return IndexPages.unreadable(sequence);
  }

  /**
   * The result for a request, to which a lost message is absent.
   *
   * @throws ApiException if the read has {@link #FAILED}
   */
  public Lookup orFail(long sequence) {
    return switch (this) {
      case FOUND -> Lookup.FOUND;
      case DELETED, CORRUPT -> Lookup.ABSENT;
      case PENDING -> Lookup.PENDING;
      case FAILED -> throw failure(sequence);
    };
  }
}
