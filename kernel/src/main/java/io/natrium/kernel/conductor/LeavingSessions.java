package io.natrium.kernel.conductor;

import io.natrium.kernel.plugin.context.Departures;
import io.natrium.kernel.protocol.ClientProtocol;
import io.natrium.kernel.session.Connections;
import io.natrium.kernel.session.Session;
import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of a transport or protocol that is unloaded: tells the clients, then
 * closes them one by one within the grace period. Thread: any.
 */
record LeavingSessions(Connections connections) implements Departures {

  private static final Logger LOG = LoggerFactory.getLogger(LeavingSessions.class);

  /** The part of the grace period before the first close, and after the last. */
  private static final int EDGE = 8;

  private static final Duration LONGEST_EDGE = Duration.ofMillis(500);

  /** More than a transport takes to send what is pending at a close. */
  private static final Duration LAST_FLUSH = Duration.ofMillis(1500);

  private static final long POLL_NANOS = 200_000;

  @Override
  public Runnable leave(Set<String> schemes, Set<String> protocols, Duration grace) {
    List<Session> leaving = new ArrayList<>();
    for (Session session : connections.withLeafNodes()) {
      if (schemes.contains(session.channel().peer().scheme())
          || protocols.contains(session.protocol())) {
        leaving.add(session);
      }
    }
    List<String> names = new ArrayList<>(schemes);
    names.addAll(protocols);
    close(leaving, names, grace);
    return () -> {
      endForgotten(schemes);
      endRemaining(protocols);
    };
  }

  @Override
  public Duration sendClientsAway(String scheme, Duration grace) {
    List<Session> leaving = new ArrayList<>(connections.all());
    leaving.removeIf(
        session ->
            !session.channel().peer().scheme().equals(scheme)
                || !session.protocol().equals(ClientProtocol.NAME));
    return close(leaving, List.of(scheme), grace);
  }

  /** Gives the time until the last close. */
  private static Duration close(List<Session> leaving, List<String> names, Duration grace) {
    if (!leaving.isEmpty()) {
      LOG.info("Closing {} connections of {}", leaving.size(), names);
      try {
        return spread(leaving, grace);
      } catch (RuntimeException e) { // of a transport whose loops have ended already
        LOG.warn("Connections of {} cannot be closed: {}", names, e.toString());
      }
    }
    return Duration.ZERO;
  }

  private static Duration spread(List<Session> leaving, Duration grace) {
    leaving.forEach(session -> session.tellLeaving());
    Collections.shuffle(leaving, ThreadLocalRandom.current());
    long edge = Math.min(grace.toNanos() / EDGE, LONGEST_EDGE.toNanos());
    long spread = grace.toNanos() - 2 * edge;
    for (int i = 0; i < leaving.size(); i++) {
      leaving
          .get(i)
          .closeAfter(
              Duration.ofNanos(edge + spread / leaving.size() * i), CloseReason.SERVER_SHUTDOWN);
    }
    return Duration.ofNanos(edge + spread / leaving.size() * (leaving.size() - 1));
  }

  /** The handlers of a stopped plugin must not run any more, since its classes are closed next. */
  private void endRemaining(Set<String> protocols) {
    List<Session> remaining = new ArrayList<>(connections.all());
    remaining.removeIf(session -> !protocols.contains(session.protocol()));
    remaining.forEach(session -> session.close(CloseReason.SERVER_SHUTDOWN));
    long end = System.nanoTime() + LAST_FLUSH.toNanos();
    for (Session session : remaining) {
      await(() -> connections.byId(session.id()).isEmpty(), end);
      await(session.onLoop(() -> null)::isDone, end); // its handler has returned from onClosed
    }
  }

  private static void await(BooleanSupplier condition, long endNanos) {
    while (!condition.getAsBoolean() && System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Ends the sessions of transports that stopped without closing their channels. */
  private void endForgotten(Set<String> schemes) {
    int forgotten = 0;
    for (Session session : connections.withLeafNodes()) {
      if (schemes.contains(session.channel().peer().scheme())) {
        session.abandon();
        forgotten++;
      }
    }
    if (forgotten > 0) {
      LOG.warn(
          "Transport {} stopped and forgot {} connections; they are ended", schemes, forgotten);
    }
  }
}
