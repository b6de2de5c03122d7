package io.natrium.jetstream.cold;

/** What looks after the archive of a stream on its leader. Owner: the shard. */
public interface Upkeep {
  /**
   * How far the uploads are.
   *
   * @param archive where new uploads go, empty if nowhere
   * @param lagBytes an estimate of the messages that are due and not uploaded
   * @param lagNanos for how long messages have been due without an upload
   * @param problem what holds the work up, empty for nothing
   */
  record Progress(String archive, long lagBytes, long lagNanos, String problem, Standing standing) {
    static final Progress NONE = new Progress("", 0, 0, "", Standing.UNKNOWN);
  }

  Progress progress();
}
