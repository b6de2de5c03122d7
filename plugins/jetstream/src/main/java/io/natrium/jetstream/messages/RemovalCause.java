package io.natrium.jetstream.messages;

import org.jspecify.annotations.NullMarked;

/** Why a stream is removing messages, which decides what its {@link StreamListener} hears. */
@NullMarked
public enum RemovalCause {
  /** A deletion, an acknowledgement or a newer value. The other causes begin and end here. */
  ORDINARY,
  /** A limit or a time to live. */
  EVICTION,
  /** A purge, which is reported once and not for each message. */
  PURGE;

  RemovalCause to(RemovalCause next) {
    if (this != ORDINARY && next != ORDINARY && next != this) {
      throw new IllegalStateException(next + " cannot begin during " + this);
    }
    return next;
  }
}
