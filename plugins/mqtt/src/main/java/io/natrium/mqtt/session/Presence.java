package io.natrium.mqtt.session;

import io.natrium.mqtt.time.WallClock;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.Optional;

/**
 * Where the client of a session is, and who answers for its will. Immutable.
 *
 * @param server hash of the name of the server that holds the session, empty for none
 * @param claim new each time that a server takes the session; 0 if a release before 0.5.0 wrote it
 */
public record Presence(
    Phase phase,
    String server,
    long claim,
    Optional<AllowedWill> will,
    Optional<Disconnect> lastDisconnect) {

  static final Presence NEW = new Presence(Phase.ABSENT, "", 0, Optional.empty(), Optional.empty());

  /** The life cycle of a connection and its will. A new connection may follow each phase. */
  public enum Phase {
    /** The holder has the connection, and publishes the will at its end. */
    CONNECTED,
    /** Nobody holds the session. Any server may take it when the delay is over. */
    WILL_DELAYED,
    /** The holder has taken the session to publish the will, which nothing cancels any more. */
    WILL_DUE,
    ABSENT;

    private Phase to(Phase next) {
      if (next.compareTo(this) < 0) {
        throw new IllegalStateException("a session cannot go from " + this + " to " + next);
      }
      return next;
    }
  }

  /**
   * The end of a connection.
   *
   * @param time in ms since 1970
   */
  public record Disconnect(long time, String reason) {}

  /** A new connection has the session. */
  public Presence connected(String at, long newClaim, Optional<AllowedWill> newWill) {
    return new Presence(Phase.CONNECTED, at, newClaim, newWill, lastDisconnect);
  }

  /** A server takes the session to publish its will. */
  public Presence willDue(String at, long newClaim) {
    return new Presence(phase.to(Phase.WILL_DUE), at, newClaim, will, lastDisconnect);
  }

  /** Nobody holds the session any more, which may keep a will that waits for its delay. */
  public Presence released(Optional<AllowedWill> delayed) {
    return new Presence(
        phase.to(delayed.isPresent() ? Phase.WILL_DELAYED : Phase.ABSENT),
        "",
        claim,
        delayed,
        lastDisconnect);
  }

  /** Another server ends the connection. The new claim tells the holder, should it be back. */
  public Presence endedBy(long newClaim) {
    return new Presence(phase, server, newClaim, will, lastDisconnect).orphaned().released(will);
  }

  /** The same with a connection that has ended now. */
  public Presence disconnected(String reason) {
    return new Presence(
        phase, server, claim, will, Optional.of(new Disconnect(WallClock.millis(), reason)));
  }

  /** The same as a server finds it whose holder has not stored the end of the connection. */
  public Presence orphaned() {
    return phase == Phase.CONNECTED ? disconnected("Server Lost") : this;
  }

  /** See {@link AllowedWill#vouchedBy}. */
  Presence vouchedBy(Message record) {
    return new Presence(
        phase, server, claim, will.map(found -> found.vouchedBy(record)), lastDisconnect);
  }

  static Presence read(JsonObject session) {
    String server = session.text("server");
    Optional<AllowedWill> will =
        session.has("will")
            ? AllowedWill.read(session.object("will"), session.text("user"))
            : Optional.empty();
    Phase held = session.flag("will_due") ? Phase.WILL_DUE : Phase.CONNECTED;
    Phase released = will.isPresent() ? Phase.WILL_DELAYED : Phase.ABSENT;
    return new Presence(
        server.isEmpty() ? released : held,
        server,
        session.number("claim"),
        will,
        session.has("left")
            ? Optional.of(new Disconnect(session.number("left"), session.text("reason")))
            : Optional.empty());
  }

  void write(JsonOut session) {
    session
        .optional("server", server)
        .optional("claim", claim)
        .optional("will_due", phase == Phase.WILL_DUE);
    will.ifPresent(it -> it.write(session.name("will")));
    lastDisconnect.ifPresent(
        it -> session.name("left").value(it.time()).name("reason").value(it.reason()));
  }
}
