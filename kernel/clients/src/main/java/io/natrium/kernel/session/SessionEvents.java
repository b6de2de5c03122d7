package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.session.CloseReason;

/** Observes connections. Thread: their loops; must not block. */
public interface SessionEvents {

  /** A client has authenticated with its first CONNECT. */
  void connected(Session session);

  /** A client failed to authenticate, at its CONNECT or later. */
  void refused(Session session, AuthError error);

  /** An account has one connection more or less. */
  void moved(Account account);

  /** A connection has closed; its account is null if the client never authenticated. */
  void disconnected(Session session, CloseReason reason);

  /** The trace of a message is complete; the callee owns it from here on. */
  void traced(MessageTrace trace);
}
