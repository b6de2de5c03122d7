package io.natrium.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.MessagePublisher;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks {@link MessagePublisher#isCongested} for a sender that has no publisher. The one that it
 * opens ends with its client. Thread: any.
 */
@NullMarked
public final class CongestionProbe {
  private @Nullable InternalClient owner;
  private @Nullable MessagePublisher publisher;

  public synchronized boolean isCongested(InternalClient sender, String subject) {
    if (publisher == null || !sender.equals(owner)) {
      publisher = sender.publisher();
      owner = sender;
    }
    return publisher.isCongested(subject.getBytes(UTF_8));
  }
}
