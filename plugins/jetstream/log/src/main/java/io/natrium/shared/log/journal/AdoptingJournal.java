package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A folder of chunk files that can take over the file of a segment. Threads: as {@link Journal}
 * says.
 */
public interface AdoptingJournal extends Journal {
  /** Bytes of a file. */
  record Range(long offset, int length) {}

  /**
   * Gives the file of a complete segment a second name here, and makes it the one that is appended
   * to.
   *
   * @param kind of the journal that has the segment in its {@code folder}
   * @return false if that is not possible, so that its messages have to be copied
   */
  boolean adopt(String kind, Path folder, Journal.Segment segment) throws IOException;

  /**
   * Overwrites ranges of an adopted file with zeros, and fsyncs them.
   *
   * @return false if the file has another name, under which a backup may need them
   */
  boolean clear(int number, List<Range> ranges) throws IOException;
}
