package io.natrium.mqtt.account;

import io.natrium.mqtt.session.ServerProbe;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.StoredPlace;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which of the other servers that hold sessions are gone: those that answer neither a
 * ping nor a {@link ServerProbe}. Owned by the plugin's thread.
 */
final class SessionHolders implements SessionWatch.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(SessionHolders.class);
  private static final long PING_MILLIS = 2000;

  /** Enough for a server to replace a broken feed and to answer. */
  private static final long PROBE_MILLIS = 6000;

  /** Each server reads each probe, so the pause between two grows with their number. */
  private static final long REST_MILLIS_PER_SERVER = 5000;

  private enum State {
    RUNNING,
    PROBED,
    GONE
  }

  private static final class Holder {
    private State state = State.RUNNING;
    private long lastRecord;
    private long probe;
    private long checkAt;

    private void enter(State next, long pause) {
      if (next == State.GONE && state != State.PROBED) {
        throw new IllegalStateException("a server that was not probed is not gone");
      }
      state = next;
      checkAt = next == State.GONE ? Long.MAX_VALUE : Monotonic.millis() + pause;
    }
  }

  private final StreamApi api;
  private final ClientIdentifiers identifiers;
  private final SessionWatch watch;
  private final String own;
  private final Executor thread;
  private final Map<String, Holder> byServer = new HashMap<>();

  SessionHolders(
      StreamApi api,
      ClientIdentifiers identifiers,
      SessionWatch watch,
      String own,
      Executor thread) {
    this.api = api;
    this.identifiers = identifiers;
    this.watch = watch;
    this.own = own;
    this.thread = thread;
  }

  boolean isGone(String server) {
    Holder holder = byServer.get(server);
    return holder != null && holder.state == State.GONE;
  }

  /**
   * A release without claims answers no probe, and would not notice that its sessions are taken.
   */
  @Override
  public void onRecord(String client, StoredSession session, StoredPlace place) {
    if (session.server().isEmpty()
        || session.server().equals(own)
        || session.presence().claim() == 0) {
      return;
    }
    Holder holder = byServer.computeIfAbsent(session.server(), first -> new Holder());
    holder.lastRecord = Math.max(holder.lastRecord, place.sequence());
    if (place.sequence() > holder.probe) {
      holder.enter(State.RUNNING, PING_MILLIS);
    }
  }

  @Override
  public void onProbe(String server, boolean isQuestion) {
    Holder holder = byServer.get(server);
    if (holder != null && !isQuestion) {
      long rest =
          REST_MILLIS_PER_SERVER * (identifiers.isOtherRunning(server) ? 0 : byServer.size());
      holder.enter(
          State.RUNNING, PING_MILLIS + rest + ThreadLocalRandom.current().nextLong(rest + 1));
    }
  }

  /** Checks one server at a time, however many there are. */
  @Override
  public void onTime() {
    byServer.entrySet().stream()
        .min(Comparator.comparingLong(each -> each.getValue().checkAt))
        .filter(next -> next.getValue().checkAt <= Monotonic.millis())
        .ifPresent(next -> check(next.getKey(), next.getValue()));
  }

  private void check(String server, Holder holder) {
    State from = holder.state;
    holder.checkAt = Long.MAX_VALUE;
    ServerProbe probe = new ServerProbe(api, server);
    identifiers
        .ping(server)
        .thenComposeAsync(
            answered -> {
              if (answered) {
                return CompletableFuture.completedStage(0L);
              }
              return from == State.RUNNING ? probe.ask(holder.lastRecord) : probe.sequence();
            },
            thread)
        .whenCompleteAsync(
            (sequence, failure) -> {
              if (failure != null) {
                LOG.debug("Unable to probe a server that holds MQTT sessions", failure);
              }
              boolean heardMeanwhile = holder.state != from || holder.checkAt != Long.MAX_VALUE;
              if (!heardMeanwhile && byServer.get(server) == holder) {
                onChecked(holder, failure == null ? sequence : 0);
              }
            },
            thread);
  }

  private void onChecked(Holder holder, long probe) {
    if (probe != 0 && holder.state == State.PROBED && probe == holder.probe) {
      holder.enter(State.GONE, 0);
      watch.restart(); // its sessions are not kept in memory
    } else if (probe != 0 && holder.state == State.RUNNING) {
      holder.probe = probe;
      holder.enter(State.PROBED, PROBE_MILLIS);
    } else {
      holder.enter(State.RUNNING, PING_MILLIS);
    }
  }

  @Override
  public void onRestart() {
    byServer.values().forEach(holder -> holder.lastRecord = 0);
  }

  @Override
  public void onCaughtUp() {
    byServer.values().removeIf(holder -> holder.lastRecord == 0);
  }

  @Override
  public void onStop() {
    byServer.clear();
  }
}
