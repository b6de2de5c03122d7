package io.natrium.kernel.conductor;

import io.natrium.kernel.ReloadException;
import io.natrium.kernel.session.ServerSessions;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.system.LiveAccounts;
import io.natrium.kernel.system.LiveConnections;
import io.natrium.kernel.system.ObservedEvents;
import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.DocumentRegistry;
import io.natrium.shared.system.PluginControl;
import io.natrium.shared.system.ServerObserver;
import io.natrium.shared.system.ServerView;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.session.InternalClient;
import java.util.Optional;

/** Serves the plugin of the system account, and holds its observer. Thread: any. */
final class KernelPort implements SystemPort {

  private static final ServerObserver NOBODY = new ServerObserver() {};

  private final LiveServer server;
  private final SessionEnvironment environment;
  private final DocumentRegistry documents;
  private final PluginControl plugins;
  private volatile ObservedEvents events;

  KernelPort(LiveServer server, DocumentRegistry documents, PluginControl plugins) {
    this.server = server;
    this.environment = server.environment();
    this.documents = documents;
    this.plugins = plugins;
    this.events = new ObservedEvents(environment, NOBODY);
  }

  @Override
  public ServerView server() {
    return server;
  }

  @Override
  public ConnectionTable connections() {
    return new LiveConnections(environment);
  }

  @Override
  public AccountTable accounts() {
    return new LiveAccounts(environment);
  }

  @Override
  public DocumentRegistry documents() {
    return documents;
  }

  @Override
  public PluginControl plugins() {
    return plugins;
  }

  @Override
  public InternalClient client() {
    return new ServerSessions(environment).system();
  }

  @Override
  public InternalClient client(String account) {
    return new ServerSessions(environment).server(account);
  }

  @Override
  public synchronized void observe(ServerObserver observer) {
    if (isObserved()) {
      throw new IllegalStateException("another plugin serves the system account");
    }
    events = new ObservedEvents(environment, observer);
  }

  @Override
  public Optional<String> reload() {
    try {
      server.conductor().reload();
      return Optional.empty();
    } catch (ReloadException refused) {
      return Optional.of(refused.getMessage());
    }
  }

  boolean isObserved() {
    return observer() != NOBODY;
  }

  ServerObserver observer() {
    return events.observer();
  }

  SessionEvents events() {
    return events;
  }

  /** Tells the observer that the server stops, and nothing after that. Thread: the conductor. */
  void close() {
    ServerObserver last = observer();
    events = new ObservedEvents(environment, NOBODY);
    last.closing();
  }
}
