package io.natrium.kernel.session;

import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.Registration;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.transport.StreamChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The write deadline of one connection: what is pending when the watch begins has to be sent within
 * it. One timer is armed while something is pending, so that a busy connection pays nothing per
 * flush. Owned by the connection's loop.
 */
public final class WriteDeadline {

  /** A client or another server. Thread: the loop. */
  public interface Peer {

    SessionLimits limits();

    /** How long a write may take. */
    default Duration writeDeadline() {
      return limits().writeDeadline();
    }

    /**
     * Called after a missed deadline; closes the peer unless it may stay.
     *
     * @param tookSome true if a part was sent
     * @param what text for the log
     * @return true if the peer stays
     */
    boolean onLate(boolean tookSome, String what);
  }

  private final StreamChannel channel;
  private final OutboundBuffer outbound;
  private final Peer peer;
  private boolean armed;
  private boolean known;
  private long takenAtStart;
  private long due;
  private Registration timer = () -> {};

  public WriteDeadline(StreamChannel channel, OutboundBuffer outbound, Peer peer) {
    this.channel = channel;
    this.outbound = outbound;
    this.peer = peer;
  }

  /** Begins to watch; called before the transport sends. */
  public void watch() {
    if (!armed) {
      armed = true;
      begin();
    }
  }

  public void stop() {
    timer.close();
  }

  private void begin() {
    takenAtStart = outbound.taken();
    due = takenAtStart + outbound.pending();
    long delay = peer.writeDeadline().toNanos();
    timer = channel.loop().schedule(this::fire, delay, TimeUnit.NANOSECONDS);
  }

  private void fire() {
    if (outbound.pending() == 0) {
      armed = false;
      return;
    }
    long taken = outbound.taken();
    if (taken >= due || peer.onLate(taken > takenAtStart, describe())) {
      begin();
    }
  }

  private String describe() {
    String state = known ? "State" : "Detected";
    known = true;
    return "Slow Consumer "
        + state
        + ": WriteDeadline of "
        + GoDuration.format(peer.writeDeadline())
        + " exceeded with "
        + outbound.chunks()
        + " chunks of "
        + outbound.pending()
        + " total bytes.";
  }
}
