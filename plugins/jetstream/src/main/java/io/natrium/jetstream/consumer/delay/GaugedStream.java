package io.natrium.jetstream.consumer.delay;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StoredMessages;

/** What a {@link DelayGauge} needs of its stream. Called on the stream's thread. */
public interface GaugedStream {

  StreamConfig config();

  StoredMessages messages();

  /** The number of its running consumers. */
  int count();
}
