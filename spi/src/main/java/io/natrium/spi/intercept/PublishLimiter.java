package io.natrium.spi.intercept;

import io.natrium.spi.Stable;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Objects;

/**
 * Slows or refuses the publishes of network clients, in all accounts. A limiter sees a message
 * after mappings and permissions, and before interceptors. It does not see messages of other
 * servers.
 *
 * <p>Thread: the loops of clients, several at a time; must not block. If a method throws, the
 * message passes, unless the limiter was added with a {@link LimiterSpec}.
 */
@Stable
public interface PublishLimiter {

  /**
   * A connection that has authenticated. Immutable; a limiter may keep it as a key.
   *
   * @param id number of the connection, unique in this server
   * @param user name or nkey as monitoring shows it, empty for none
   * @param host address of the client without the port
   */
  record Client(long id, String account, String user, String host) {}

  /**
   * What becomes of one message.
   *
   * @param delay how long the message waits; the server reads nothing from the client meanwhile
   * @param refusal the reason that the client is told, empty if the message passes
   * @param undecided whether the limiter is asked again after the delay; since SPI 1.3
   */
  record Verdict(Duration delay, String refusal, boolean undecided) {

    /** The message passes at once. */
    public static final Verdict PASS = after(Duration.ZERO);

    public Verdict {
      Objects.requireNonNull(delay, "delay");
      Objects.requireNonNull(refusal, "refusal");
      if (undecided && !refusal.isEmpty()) {
        throw new IllegalArgumentException("a refusal is a decision");
      }
    }

    /** Makes a decision. */
    public Verdict(Duration delay, String refusal) {
      this(delay, refusal, false);
    }

    /**
     * The message waits, and the limiter is asked about it again before any later one of the
     * client. The limiter must bound the wait by deciding at last. Since SPI 1.3.
     */
    public static Verdict askAgainAfter(Duration delay) {
      return new Verdict(delay, "", true);
    }

    /** The message passes after a delay. */
    public static Verdict after(Duration delay) {
      return new Verdict(delay, "");
    }

    /** The message goes nowhere. */
    public static Verdict refuse(String reason) {
      return new Verdict(Duration.ZERO, reason);
    }
  }

  /**
   * Whether the messages of a client need verdicts; other clients keep their full speed. The server
   * asks at the first publish, and again after a new authentication or registration.
   */
  boolean limits(Client client);

  /** Judges a message, which is borrowed for the call. */
  Verdict admit(Client client, Message message);
}
