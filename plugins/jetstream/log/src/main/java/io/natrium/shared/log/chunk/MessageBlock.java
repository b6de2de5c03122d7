package io.natrium.shared.log.chunk;

/** Neighbouring messages of a chunk that were read together. Immutable. */
public interface MessageBlock {
  /** The array that the block occupies. */
  byte[] bytes();

  /** Ordinal of the first message. */
  int first();

  /** One more than the ordinal of the last message. */
  int limit();

  /** Points a flyweight at a message; false if it is damaged. */
  boolean read(int ordinal, ChunkMessage into);
}
