package io.natrium.kernel.system;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.session.AuthError;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.shared.system.CompletedTrace;
import io.natrium.shared.system.LoginFailure;
import io.natrium.shared.system.ServerObserver;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.CloseReason;
import java.util.function.Consumer;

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
      observer.traced(new Completed(trace));
    }
  }

  private record Completed(MessageTrace trace) implements CompletedTrace {
    @Override
    public String account() {
      return trace.account();
    }

    @Override
    public String destination() {
      return trace.destination();
    }

    @Override
    public String acceptEncoding() {
      return trace.acceptEncoding();
    }

    @Override
    public void write(JsonOut out, Consumer<JsonOut> server) {
      trace.write(out, server);
    }
  }
}
