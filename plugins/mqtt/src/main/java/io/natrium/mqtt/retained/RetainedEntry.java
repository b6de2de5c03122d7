package io.natrium.mqtt.retained;

import io.natrium.spi.session.Message;

/** What the index knows of the retained message of one topic. Thread: any. */
final class RetainedEntry {
  private final long sequence;
  private final long time;
  private final long expires;
  private final String user;

  /** Bytes of the message's headers and payload. Set before the index shows the entry. */
  int size;

  /** Null unless the {@link RetainedCache} has it, which alone sets it. */
  volatile Message cached;

  /**
   * Makes an entry whose message is not cached.
   *
   * @param sequence in the stream
   * @param time when it was stored, in ms since 1970
   * @param expires when it expires, likewise
   * @param user who published it at this server; null if nobody is named or it came by another
   */
  RetainedEntry(long sequence, long time, long expires, String user) {
    this.sequence = sequence;
    this.time = time;
    this.expires = expires;
    this.user = user;
  }

  long sequence() {
    return sequence;
  }

  long time() {
    return time;
  }

  long expires() {
    return expires;
  }

  String user() {
    return user;
  }
}
