package io.natrium.kernel.protocol;

import io.natrium.kernel.session.Session;
import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.TlsInfo;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads one client to TLS or past it: INFO before or after the handshake, and both on one port
 * where the listener allows it. Owned by the connection's loop.
 */
final class Encryption {

  private static final Logger LOG = LoggerFactory.getLogger(Encryption.class);

  private static final byte HANDSHAKE = 0x16;

  private static final byte[] NOTHING = {};

  private enum State {
    /** The client has a moment to begin TLS before it gets INFO. */
    BEFORE_INFO,
    /** The client has INFO; its first byte tells whether it goes on in clear. */
    UNDECIDED,
    HANDSHAKE,
    SETTLED
  }

  private final Session session;
  private final ListenerTls terms;
  private final Runnable sendInfo;
  private final Runnable settled;
  private State state = State.HANDSHAKE;
  private boolean greeted;
  private boolean beforeInfo;
  private Registration timer = () -> {};

  /** Makes it; {@code settled} runs when whatever comes next is the protocol. */
  Encryption(Session session, ListenerTls terms, Runnable sendInfo, Runnable settled) {
    this.session = session;
    this.terms = terms;
    this.sendInfo = sendInfo;
    this.settled = settled;
  }

  /**
   * Sends INFO where it comes first, and starts the handshake. A client for whom the server has no
   * room gets INFO alone.
   */
  void begin(boolean entered) {
    session.binding().pendingLogin().encrypting(terms.spec().isPresent());
    if (!comesFirst()) {
      greet();
      if (entered) {
        afterInfo();
      }
    } else if (!entered) {
      return;
    } else if (terms.fallback().isZero()) {
      shake(NOTHING);
    } else {
      await(State.BEFORE_INFO, terms.fallback(), this::fallBack);
    }
  }

  private boolean comesFirst() {
    return terms.spec().isPresent() && terms.first();
  }

  private void greet() {
    greeted = true;
    sendInfo.run();
  }

  private void fallBack() {
    greet();
    afterInfo();
  }

  private void afterInfo() {
    if (terms.required()) {
      shake(NOTHING);
    } else if (terms.available()) {
      await(State.UNDECIDED, terms.spec().get().timeout(), this::settle);
    } else {
      settle();
    }
  }

  private void await(State next, Duration limit, Runnable otherwise) {
    state = next;
    timer =
        session.schedule(
            limit,
            () -> {
              if (state == next && !session.isClosing()) {
                otherwise.run();
              }
            });
  }

  private void settle() {
    state = State.SETTLED;
    session.authorization().tls(session.channel().tls(), beforeInfo);
    session.binding().pendingLogin().encrypting(false);
    settled.run();
  }

  boolean isSettled() {
    return state == State.SETTLED;
  }

  boolean wasFirst() {
    return comesFirst() && state == State.HANDSHAKE;
  }

  /** Looks at the first bytes of a client; false if they belong to the protocol and not to TLS. */
  boolean take(byte[] buffer, int offset, int length) {
    timer.close();
    // Before INFO only those speak that begin with TLS; what it is shows in the handshake.
    if (state == State.BEFORE_INFO || buffer[offset] == HANDSHAKE) {
      shake(Arrays.copyOfRange(buffer, offset, offset + length));
      return true;
    }
    settle();
    return false;
  }

  private void shake(byte[] received) {
    state = State.HANDSHAKE;
    if (!terms.rate().admits()) {
      session.sendLastError("Connection throttling is active. Please try again later.");
      session.endBatch(0, 0, false);
      session.close(CloseReason.MAX_CONNECTIONS_EXCEEDED);
      return;
    }
    LOG.debug("{} - Starting TLS client connection handshake", session.label());
    TlsOptions spec = terms.spec().orElseThrow();
    session
        .channel()
        .startTls(spec, false, received)
        .whenComplete(
            (agreed, failure) -> {
              if (failure == null) {
                agreed(agreed);
              } else {
                failed(failure);
              }
            });
  }

  private void agreed(TlsInfo info) {
    LOG.debug("{} - TLS handshake complete", session.label());
    LOG.debug(
        "{} - TLS version {}, cipher suite {}",
        session.label(),
        info.version().replace("TLSv", ""),
        info.cipherSuite());
    if (session.isClosing()) {
      return;
    }
    if (!greeted) {
      beforeInfo = true;
      greet();
    }
    settle();
  }

  private void failed(Throwable failure) {
    String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    // Probes and load balancers connect and say nothing, or no TLS.
    if (failure instanceof SocketTimeoutException
        || failure instanceof ProtocolException
        || session.isClosing()) {
      LOG.debug("{} - TLS handshake error: {}", session.label(), text);
    } else {
      LOG.error("{} - TLS handshake error: {}", session.label(), text);
    }
    session.close(CloseReason.TLS_HANDSHAKE_ERROR, false);
  }

  void end() {
    timer.close();
  }
}
