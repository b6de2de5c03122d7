package io.natrium.jetstream.cold;

/**
 * A read that an archive has not answered yet. Its readers keep their places in line until it
 * stalls. From then on they are resumed a few times a second, so that they can step aside, and
 * notice that their message, their stream or the leadership is gone. Owner: the shard.
 */
public interface ArchiveRead {

  /** The name of the archive. */
  String archive();

  /** For about how long it has waited. */
  long millis();

  /** Whether it is overdue, or the archive has answered nothing since another read was. */
  boolean isStalled();
}
