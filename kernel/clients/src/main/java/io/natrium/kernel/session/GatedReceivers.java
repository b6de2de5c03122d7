package io.natrium.kernel.session;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.RoutingGate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Shows a session's {@link RoutingGate} the receivers of one message. Owned by the loop. */
@NullMarked
final class GatedReceivers implements RoutingGate.Receivers {

  private final Session session;
  private final RoutingGate gate;
  private @Nullable MatchResult match;
  private @Nullable Message message;

  GatedReceivers(Session session, RoutingGate gate) {
    this.session = session;
    this.gate = gate;
  }

  boolean defers(Message published, MatchResult receivers) {
    match = receivers;
    message = published;
    try {
      return gate.defers(published, this);
    } finally {
      match = null;
      message = null;
    }
  }

  @Override
  public boolean hasStream() {
    return match != null && match.reachesStream(session.account().index());
  }

  @Override
  public boolean hasImportedStream() {
    return match != null && message != null && JetStreamRequests.importsStream(match, message);
  }
}
