package io.natrium.jetstream.blocks;

import java.io.IOException;

/** Takes the files of a stream. */
@FunctionalInterface
public interface FileTarget {

  /**
   * Takes a file.
   *
   * @param name relative to the directory of the stream, with {@code /} between its parts
   */
  void file(String name, byte[] content) throws IOException;
}
