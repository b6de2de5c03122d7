package io.natrium.mqtt.account;

import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.session.ServerProbe;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.will.SessionLostException;
import io.natrium.shared.jetstream.StoredPlace;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections whose sessions others have taken while this server was frozen or cut off.
 * Their wills are out, so their devices have to connect again to say that they are online. Owned by
 * the plugin's thread.
 */
final class TakenSessions implements SessionWatch.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(TakenSessions.class);
  private static final int AT_A_TIME = 256;

  /** Takeovers that began before the answer have ended by then. */
  private static final long SETTLE_MILLIS = 1000;

  /** A deleted record shows in no feed, so each connection is checked after a probe. */
  private enum State {
    IDLE,
    PROBED,
    ANSWERING,
    CHECKING
  }

  private final ClientIdentifiers identifiers;
  private final ServerProbe probe;
  private final Executor thread;
  private final ArrayDeque<Occupant> unchecked = new ArrayDeque<>(0);
  private State state = State.IDLE;
  private long checkAt;
  private int inFlight;

  TakenSessions(ClientIdentifiers identifiers, ServerProbe probe, Executor thread) {
    this.identifiers = identifiers;
    this.probe = probe;
    this.thread = thread;
  }

  @Override
  public void onRecord(String client, StoredSession session, StoredPlace place) {
    Occupant own = identifiers.occupant(session.clientId());
    if (own != null
        && own.claim()
            .filter(
                claim ->
                    claim.number() != session.presence().claim()
                        && claim.record().sequence() < place.sequence())
            .isPresent()) {
      unchecked.add(own);
    }
  }

  @Override
  public void onProbe(String server, boolean isQuestion) {
    if (isQuestion && server.equals(probe.server())) {
      state = State.PROBED;
    }
  }

  @Override
  public void onTime() {
    if (state == State.PROBED) {
      state = State.ANSWERING;
      probe.answer().whenCompleteAsync((stored, failure) -> onAnswered(failure), thread);
    } else if (state == State.CHECKING && Monotonic.millis() >= checkAt) {
      state = State.IDLE;
      unchecked.clear();
      unchecked.addAll(identifiers.occupants());
    }
    checkNext();
  }

  private void onAnswered(Throwable failure) {
    if (failure != null) {
      LOG.debug("Unable to answer the probe of another server", failure);
    }
    if (state == State.ANSWERING) {
      state = failure == null ? State.CHECKING : State.PROBED;
      checkAt = Monotonic.millis() + SETTLE_MILLIS;
    }
  }

  private void checkNext() {
    while (inFlight < AT_A_TIME && !unchecked.isEmpty()) {
      Occupant next = unchecked.remove();
      if (next.isAdmitted() && next.claim().isPresent()) {
        inFlight++;
        next.claim()
            .get()
            .confirm()
            .whenCompleteAsync((held, failure) -> onChecked(next, failure), thread);
      }
    }
  }

  private void onChecked(Occupant occupant, Throwable failure) {
    inFlight--;
    if (StreamException.causeOf(failure) instanceof SessionLostException) {
      occupant.evict(ReasonCode.SERVER_BUSY); // many clients stay away after "taken over"
    } else if (failure != null) {
      LOG.debug("Unable to check an MQTT session, will try again", failure);
      unchecked.add(occupant);
      return;
    }
    checkNext();
  }

  @Override
  public void onStop() {
    state = State.IDLE;
    unchecked.clear();
  }
}
