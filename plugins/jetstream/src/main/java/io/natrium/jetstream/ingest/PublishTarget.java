package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.StreamConfig;

/** What ingest needs of the stream that a message is published to. */
public interface PublishTarget {

  /** The time of a timer that is not set. */
  long NEVER = Long.MAX_VALUE;

  String name();

  /** The JetStream domain, empty for none. */
  String domain();

  StreamConfig config();

  /** The bytes of a PubAck up to its sequence. */
  byte[] acknowledgement();

  /** Whether the message with this sequence is stored and in effect. */
  boolean hasApplied(long sequence);

  /** What sends to the clients of the stream's account; null until the stream is subscribed. */
  Outbox outbox();

  /** When it was created, as clients are told, in ns since 1970. */
  long shownCreated();
}
