package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.shared.log.RecordLog;
import org.jspecify.annotations.NullMarked;

/** Tells the log or the archive, whichever has a message, that it is gone. Owner: the shard. */
@NullMarked
record Positions(RecordLog log, long stream, Catalog catalog) {
  private static final int RELEASED_AT_ONCE = 8192;

  /** A message has left the index. */
  void detached(MessageIndex.Entry message) {
    if (Catalog.holds(message.position)) {
      catalog.count(catalog.at(message.position), -message.size);
    }
  }

  /**
   * Frees the place of a message.
   *
   * @param erased its sequence if its data is to be overwritten, else 0
   */
  void release(long position, long erased) {
    if (erased != 0) {
      catalog.ledger().erased(erased, erased);
    }
    if (Catalog.holds(position)) {
      if (erased != 0) {
        catalog.at(position).erased();
        log.eraseCopies(stream, erased);
      }
      catalog.release(position);
    } else if (erased != 0) {
      log.erase(position);
    } else {
      log.release(position);
    }
  }

  /** Empties an index. The next record may rely on the catalog, so only the log may lag. */
  void releaseAll(IndexPages pages) {
    if (catalog.chunks().isEmpty()) {
      log.releaseInSteps(pages.clear(log::release));
      return;
    }
    SequenceQueue local = new SequenceQueue();
    RecordLog.releaseNow(
        pages.clear(
            position -> {
              if (Catalog.holds(position)) {
                catalog.release(position);
              } else {
                local.add(position);
              }
            }));
    log.releaseInSteps(
        () -> {
          for (int left = RELEASED_AT_ONCE; left > 0 && !local.isEmpty(); left--) {
            log.release(local.first());
            local.removeFirst();
          }
          return !local.isEmpty();
        });
  }
}
