package io.natrium.kernel.protocol;

import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.CloseNotice;

/** What a client is told of why its connection ends, in the reference's terms. */
final class CloseNotices {

  private CloseNotices() {}

  static CloseNotice of(CloseReason reason) {
    return new CloseNotice(kind(reason), reason.text());
  }

  private static CloseNotice.Kind kind(CloseReason reason) {
    return switch (reason) {
      case CLIENT_CLOSED -> CloseNotice.Kind.NORMAL;
      case AUTHENTICATION_TIMEOUT,
          AUTHENTICATION_VIOLATION,
          SLOW_CONSUMER_PENDING_BYTES,
          SLOW_CONSUMER_WRITE_DEADLINE,
          MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
          MAX_CONNECTIONS_EXCEEDED,
          MAX_CONTROL_LINE_EXCEEDED,
          MAX_SUBSCRIPTIONS_EXCEEDED,
          MISSING_ACCOUNT,
          AUTHENTICATION_EXPIRED,
          REVOCATION ->
          CloseNotice.Kind.POLICY;
      case TLS_HANDSHAKE_ERROR -> CloseNotice.Kind.TLS_HANDSHAKE;
      case PARSE_ERROR, PROTOCOL_VIOLATION, BAD_CLIENT_PROTOCOL_VERSION ->
          CloseNotice.Kind.PROTOCOL_ERROR;
      case MAX_PAYLOAD_EXCEEDED -> CloseNotice.Kind.TOO_BIG;
      case WRITE_ERROR, READ_ERROR, STALE_CONNECTION, SERVER_SHUTDOWN ->
          CloseNotice.Kind.GOING_AWAY;
      default -> CloseNotice.Kind.INTERNAL_ERROR;
    };
  }
}
