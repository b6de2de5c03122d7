package io.natrium.tools.migrate.read;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes a reader asks for at once: what it gets through in a few seconds. A page waits in
 * the origin's buffer, and one that outlasts {@code write_deadline} costs the connection. Times are
 * in ns. Owner: one thread.
 */
final class PageSize {
  private static final long PAGE_TIME = TimeUnit.SECONDS.toNanos(3);
  private static final int MIN = 16 << 10;
  private static final int FIRST = 64 << 10;

  private int bytes = FIRST;
  private long lastPage;

  PageSize(long now) {
    lastPage = now;
  }

  int bytes() {
    return bytes;
  }

  /** A page has arrived. A short and quick one says nothing against the size. */
  void onPage(long size, long now) {
    long took = Math.max(1, now - lastPage);
    int fitting = (int) ((double) size * PAGE_TIME / took);
    bytes = took > PAGE_TIME ? Math.max(MIN, fitting) : Math.max(bytes, fitting);
    lastPage = now;
  }
}
