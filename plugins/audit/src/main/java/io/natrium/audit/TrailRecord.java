package io.natrium.audit;

/**
 * A record that is ready to be stored.
 *
 * @param subject without its first token, which is the name of the trail's stream
 * @param id its message ID, by which the stream ignores a repeat
 * @param time when it was made, in milliseconds since the epoch
 */
record TrailRecord(String subject, String id, long time, String body) {

  /** Bytes of heap, roughly. */
  long weight() {
    return 256 + 2L * (subject.length() + body.length());
  }
}
