package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.subject.Origin;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import java.util.Objects;

/**
 * Opens sessions for protocols and clients inside the server. Thread: any.
 *
 * @param keepsSenders whether the clients inside may pass verified senders on, as streams do
 * @param isMapped whether the mappings of their accounts apply to them
 */
public record ServerSessions(SessionEnvironment environment, boolean keepsSenders, boolean isMapped)
    implements Sessions {

  public ServerSessions(SessionEnvironment environment) {
    this(environment, false, true);
  }

  @Override
  public Sessions withoutMappings() {
    return new ServerSessions(environment, keepsSenders, false);
  }

  @Override
  public ClientSession open(SessionSpec spec) {
    return new ProtocolSession(environment, spec);
  }

  @Override
  public InternalClient internal(String account, String name) {
    return new InternalSession(
        environment,
        owner(account),
        Objects.requireNonNull(name, "name"),
        message -> Origin.SENDER,
        keepsSenders,
        isMapped);
  }

  @Override
  public InternalClient onBehalf(String account, String name) {
    return new InternalSession(
        environment,
        owner(account),
        Objects.requireNonNull(name, "name"),
        Origin::ofPlugin,
        keepsSenders,
        isMapped);
  }

  @Override
  public boolean hasRoomToSend(long bytes) {
    BlockPool.Admission admission = environment.blocks().admit(bytes, System.nanoTime());
    if (admission == BlockPool.Admission.SHED) {
      environment.connections().shedLargest(() -> true);
    }
    return admission == BlockPool.Admission.SEND;
  }

  @Override
  public Backpressure backpressure() {
    return environment.overdrafts().open();
  }

  private Account owner(String account) {
    return environment
        .accounts()
        .wanted(account)
        .orElseThrow(() -> new IllegalArgumentException("there is no account \"" + account + '"'));
  }

  /** The server itself in an account, whose mappings do not apply to it. It need not be loaded. */
  public InternalClient server(String account) {
    return server(environment.accounts().held(account).orElseGet(() -> owner(account)));
  }

  private InternalClient server(Account account) {
    return new InternalSession(environment, account, null, Origin::ofServer, keepsSenders, false);
  }

  public InternalClient system() {
    return server(environment.accounts().system());
  }
}
