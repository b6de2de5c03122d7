package io.natrium.kernel.system;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.session.AuthError;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.system.LoginFailure;
import io.natrium.spi.system.ServerObserver;

/** Passes the events of sessions on to the observer of the server. Thread: their loops. */
public record ObservedEvents(SessionEnvironment environment, ServerObserver observer)
    implements SessionEvents {

  @Override
  public void connected(Session session) {
    observer.connected(new LiveConnection(environment, session));
  }

  @Override
  public void refused(Session session, AuthError error) {
    observer.refused(
        new LiveConnection(environment, session),
        new LoginFailure(error.client(), error.user(), error.verdict(), error.reason()));
  }

  @Override
  public void moved(Account account) {
    observer.connectionsChanged(new LiveAccount(environment, account));
  }

  @Override
  public void disconnected(Session session, CloseReason reason) {
    observer.disconnected(new LiveConnection(environment, session), reason);
  }

  @Override
  public void traced(MessageTrace trace) {
    environment.accounts().hooks().traced(trace);
    if (trace.isPublished()) {
      observer.traced(trace);
    }
  }
}
