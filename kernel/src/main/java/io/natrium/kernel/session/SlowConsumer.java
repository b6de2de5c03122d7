package io.natrium.kernel.session;

import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.CloseReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a client that takes too little of what is sent to it, and logs it. */
final class SlowConsumer implements WriteDeadline.Peer {

  private static final Logger LOG = LoggerFactory.getLogger(SlowConsumer.class);

  private final Session session;

  SlowConsumer(Session session) {
    this.session = session;
  }

  /** Closes a connection with too much pending, or for which there is no memory. Thread: any. */
  void overflow() {
    long pending = session.outbound().pending();
    if (!session.close(CloseReason.SLOW_CONSUMER_PENDING_BYTES, false)) {
      return;
    }
    FlightEvents.slowConsumer(session.id(), pending);
    long most = session.limits().maxPending();
    String cause =
        pending > most
            ? "MaxPending of " + most + " Exceeded"
            : "the server has no memory left for outbound data and "
                + pending
                + " bytes are pending here";
    report("Slow Consumer Detected: " + cause, true);
  }

  /** A leaf node connection carries the messages of clients that do not learn of its end. */
  private void report(String what, boolean isClosed) {
    if (!isClosed || !session.isLeafNode()) {
      LOG.info("{} - {}", session.label(), what);
      return;
    }
    session.environment().traffic().over(LinkRole.LEAF).slow();
    LOG.warn("{} - {}; the pending messages are dropped", session.label(), what);
  }

  @Override
  public SessionLimits limits() {
    return session.limits();
  }

  @Override
  public boolean onLate(boolean tookSome, String what) {
    long pending = session.outbound().pending();
    boolean stays = tookSome && isRetried(pending) && !session.isClosing();
    if (stays) {
      session.environment().connections().slowButKept();
    } else if (!session.close(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE, false)) {
      return false; // it is closed for another reason
    }
    FlightEvents.slowConsumer(session.id(), pending);
    report(what, !stays);
    return stays;
  }

  /** By default one message is no backlog: a client that is closed for it would never get it. */
  private boolean isRetried(long pending) {
    SessionLimits limits = session.limits();
    return switch (limits.writeTimeout()) {
      case RETRY -> true;
      case CLOSE -> false;
      case DEFAULT -> pending <= (long) limits.maxPayload() + limits.maxControlLine();
    };
  }
}
