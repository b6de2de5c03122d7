package io.natrium.jetstream.messages;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;

/** The result of reading a stored message. */
public enum ReadResult {
  /** The message was read. */
  FOUND,
  /** The stream does not have the message. */
  DELETED,
  /**
   * The stream has the message and cannot read it at the moment. The caller must try again later or
   * report an error. It must not skip, delete or acknowledge the message, or answer "not found".
   */
  FAILED,
  /** The stored bytes are proved to be damaged, and no replica can supply the message. */
  CORRUPT;

  /** What a client is told when reading a message has {@link #FAILED}. */
  public static ApiException failure(long sequence) {
    return ErrorCode.STREAM_FAILED.exception(
        "message " + sequence + " cannot be read at the moment, try again");
  }
}
