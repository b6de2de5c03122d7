package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import java.util.ArrayDeque;

/**
 * Requests that wait until what was published before them is in effect: who publishes, flushes and
 * asks for the stream finds the messages there. Owner: the shard.
 */
final class Followers {

  private static final long UNKNOWN = -1;

  private static final class Follower {
    final Stream stream;

    /** How often the inbox has to be taken and emptied first. */
    final long intake;

    final Runnable request;

    /** The last sequence that was given away before. */
    long sequence = UNKNOWN;

    Follower(Stream stream, long intake, Runnable request) {
      this.stream = stream;
      this.intake = intake;
      this.request = request;
    }

    boolean isNext(long emptied) {
      if (emptied < intake) {
        return false;
      }
      if (sequence == UNKNOWN) {
        sequence = stream.lastGiven();
      }
      return stream.hasApplied(sequence) || !stream.isBusy(); // or it was not stored
    }
  }

  private final ArrayDeque<Follower> waiting = new ArrayDeque<>();

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Adds a request, which is run by {@link #run}. */
  void add(Stream stream, long intake, Runnable request) {
    waiting.add(new Follower(stream, intake, request));
  }

  /**
   * Runs those whose turn it is.
   *
   * @param emptied how often the inbox was taken and emptied
   * @return whether there were any
   */
  boolean run(long emptied) {
    boolean isAny = false;
    while (!waiting.isEmpty() && waiting.peek().isNext(emptied)) {
      isAny = true;
      waiting.poll().request.run();
    }
    return isAny;
  }
}
