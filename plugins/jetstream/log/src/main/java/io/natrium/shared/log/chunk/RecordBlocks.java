package io.natrium.shared.log.chunk;

import java.io.IOException;

/** Parses the blocks of an adopted chunk, which hold records of the log and are no frames. */
public interface RecordBlocks {
  /** Stands for the offset of a message that is damaged. */
  int MISSING = -1;

  /** Finds the offsets of the messages from an ordinal on. Needs no key. */
  int[] find(byte[] bytes, int length, int first, int count);

  /** The stored length of a message that was found. */
  int length(byte[] bytes, int offset);

  /** Decrypts the messages that were found, in place. */
  MessageBlock decode(byte[] bytes, int first, int[] offsets) throws IOException;
}
