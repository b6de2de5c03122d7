package io.natrium.kernel.options;

/**
 * What one connection and the server as a whole may use. Sizes in bytes. Immutable.
 *
 * @param maxControlLine the longest protocol line of a client
 * @param maxPayload the largest message with its headers; -1 for no limit
 * @param maxPending the most bytes that may wait for one connection
 * @param maxConnections the most client connections; a negative value refuses everyone
 * @param maxSubscriptions the most subscriptions of one connection; 0 and less for no limit
 * @param maxSubTokens the most tokens of a subscribed subject, up to 255; 0 for no limit
 * @param maxTracedMsgLen how much of a payload a trace shows; 0 for all
 * @param maxClosedClients how many closed connections monitoring remembers
 * @param failedLoginRateLimit failed logins per second from one address; 0 for no limit
 * @param maxControlLineSet whether it was chosen, which may keep authenticators from raising it for
 *     CONNECT; always true for another value than the default
 * @param maxConnectLine the longest CONNECT; 0 to derive it from the longest protocol line and the
 *     authenticators
 */
public record LimitOptions(
    int maxControlLine,
    int maxPayload,
    long maxPending,
    int maxConnections,
    int maxSubscriptions,
    int maxSubTokens,
    int maxTracedMsgLen,
    int maxClosedClients,
    int failedLoginRateLimit,
    boolean maxControlLineSet,
    int maxConnectLine) {

  private static final int MAX_CONTROL_LINE = 4096;
  private static final int FAILED_LOGIN_RATE_LIMIT = 5;

  public LimitOptions {
    if (maxSubTokens < 0 || maxSubTokens > 255) {
      throw new IllegalArgumentException("max_sub_tokens must be from 0 to 255");
    }
    maxControlLineSet |= maxControlLine != MAX_CONTROL_LINE;
  }

  /** The same with the default of the last one. */
  public LimitOptions(
      int maxControlLine,
      int maxPayload,
      long maxPending,
      int maxConnections,
      int maxSubscriptions,
      int maxSubTokens,
      int maxTracedMsgLen,
      int maxClosedClients,
      int failedLoginRateLimit,
      boolean maxControlLineSet) {
    this(
        maxControlLine,
        maxPayload,
        maxPending,
        maxConnections,
        maxSubscriptions,
        maxSubTokens,
        maxTracedMsgLen,
        maxClosedClients,
        failedLoginRateLimit,
        maxControlLineSet,
        0);
  }

  /** The same with the defaults of the last three. */
  public LimitOptions(
      int maxControlLine,
      int maxPayload,
      long maxPending,
      int maxConnections,
      int maxSubscriptions,
      int maxSubTokens,
      int maxTracedMsgLen,
      int maxClosedClients) {
    this(
        maxControlLine,
        maxPayload,
        maxPending,
        maxConnections,
        maxSubscriptions,
        maxSubTokens,
        maxTracedMsgLen,
        maxClosedClients,
        FAILED_LOGIN_RATE_LIMIT,
        false);
  }

  /** What a server without configuration uses. */
  public static LimitOptions defaults() {
    return new LimitOptions(MAX_CONTROL_LINE, 1 << 20, 64L << 20, 65_536, 0, 0, 0, 10_000);
  }
}
