package io.natrium.jetstream.archive;

import java.util.ArrayDeque;

/** Limits the uploads to one archive, each of which is on the heap. Thread: any. */
final class Slots {
  private static final int COUNT = 4;

  // guarded by this
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int free = COUNT;

  /** The array in which the last chunk was encoded. It is kept while uploads follow each other. */
  private byte[] spare = {};

  /** Runs a task, which must not block, once it has a slot. First come, first served. */
  synchronized void acquire(Runnable granted) {
    waiting.add(granted);
    grant();
  }

  synchronized void release() {
    free++;
    grant();
    if (free == COUNT) {
      spare = new byte[0];
    }
  }

  /** An array of any length, for the holder of a slot to encode its chunk in. */
  synchronized byte[] borrow() {
    byte[] borrowed = spare;
    spare = new byte[0];
    return borrowed;
  }

  synchronized void giveBack(byte[] array) {
    spare = array;
  }

  private void grant() {
    while (free > 0 && !waiting.isEmpty()) {
      free--;
      waiting.remove().run();
    }
  }
}
