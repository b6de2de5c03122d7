package io.natrium.system;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.CompletedTrace;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ConnectionView;
import io.natrium.shared.system.DocumentRegistry;
import io.natrium.shared.system.LoginFailure;
import io.natrium.shared.system.ServerObserver;
import io.natrium.shared.system.ServerView;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.session.CloseReason;
import io.natrium.system.monitor.AbsentParts;
import io.natrium.system.monitor.AccountsDocument;
import io.natrium.system.monitor.ConnectionsDocument;
import io.natrium.system.monitor.Descriptions;
import io.natrium.system.monitor.HealthDocument;
import io.natrium.system.monitor.QueuesDocument;
import io.natrium.system.monitor.ServerHeader;
import io.natrium.system.monitor.ServerStatsDocument;
import io.natrium.system.monitor.SubscriptionsDocument;
import io.natrium.system.monitor.VarzDocument;
import io.natrium.system.operations.AuthenticatorHealth;
import io.natrium.system.operations.PluginAccess;
import io.natrium.system.operations.PluginsDocument;
import io.natrium.system.operations.WatchReport;
import io.natrium.system.service.AccountEvents;
import io.natrium.system.service.SystemServices;
import io.natrium.system.service.SystemThread;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the documents, services and events of one server, from the plugin's start until the server
 * closes. Events come on any thread; the steps of the lifecycle come on the conductor.
 */
final class SystemAccount implements ServerObserver {

  private static final long REPEAT_MILLIS = 30_000;
  private static final long FIRST_STATS_MILLIS = 250;
  private static final long STATS_MILLIS = 10_000;

  private final SystemPort port;
  private final PluginExecutors executors;
  private final ServerHeader header;
  private final SystemThread thread;
  private final AccountEvents events;
  private final SystemServices services;
  private volatile @Nullable PluginAccess plugins;

  SystemAccount(SystemPort port, PluginContext context, UserDirectory users) {
    this.port = port;
    executors = context.executors();
    Descriptions parts = new Descriptions(port.documents());
    header = new ServerHeader(context.server(), port.server(), parts);
    thread = new SystemThread(executors.pool("requests", 1));

    ServerStatsDocument stats =
        new ServerStatsDocument(port.accounts(), port.connections(), port.server(), parts);
    AccountsDocument accounts = new AccountsDocument(port.accounts(), parts, context.server().id());
    provideDocuments(context.monitoring(), parts, stats, accounts);
    events = new AccountEvents(port, header, accounts, thread);
    services =
        new SystemServices(
            port,
            context.monitoring(),
            header,
            thread,
            executors.pool("reload", 1),
            context.executors().memory().total());
    services.serveServer(stats);
    services.serveAccounts(accounts, events);
    services.serveCounts();
    services.serveUsers(users);
    thread.repeat(events::repeat, REPEAT_MILLIS, REPEAT_MILLIS);
    thread.repeat(() -> events.tell(stats), FIRST_STATS_MILLIS, STATS_MILLIS);
    thread.later(stats::load, FIRST_STATS_MILLIS); // reads files, which would slow the start
  }

  private void provideDocuments(
      Monitoring monitoring,
      Descriptions parts,
      ServerStatsDocument stats,
      AccountsDocument ofAccounts) {
    DocumentRegistry documents = port.documents();
    ServerView server = port.server();
    AccountTable accounts = port.accounts();
    ConnectionTable connections = port.connections();
    String id = header.identity().id();
    PluginsDocument ofPlugins = new PluginsDocument(port.plugins());
    documents.provide(
        "HEALTHZ", new HealthDocument(server::isReady, documents.healthChecks(), parts)::write);
    documents.provide("PLUGINZ", (request, out) -> ofPlugins.write(watched(), out));
    documents.provide(
        "VARZ", new VarzDocument(header, server, parts, accounts, connections, stats)::write);
    documents.provide("CONNZ", new ConnectionsDocument(accounts, connections, id)::write);
    documents.provide("SUBSZ", new SubscriptionsDocument(accounts, id)::write);
    documents.provide("ACCOUNTZ", ofAccounts::list);
    documents.provide("ACCSTATZ", ofAccounts::statistics);
    documents.provide("IPQUEUESZ", new QueuesDocument(parts)::write);
    AbsentParts.provide(documents, header.identity());
    monitoring.health("authenticators", new AuthenticatorHealth(port.plugins()));
    monitoring.describe(Descriptions.QUEUES + "System sendQ", thread::describe);
  }

  private List<WatchReport> watched() {
    PluginAccess access = plugins;
    return access == null ? List.of() : access.reports();
  }

  @Override
  public void opening() {
    plugins = new PluginAccess(port, header, executors);
  }

  @Override
  public void lameDuck() {
    events.tellEnd("LAMEDUCK");
  }

  @Override
  public void closing() {
    if (plugins != null) {
      plugins.close();
    }
    events.tellEnd("SHUTDOWN");
    services.close();
    thread.close();
  }

  @Override
  public void connected(ConnectionView connection) {
    events.connected(connection);
  }

  @Override
  public void disconnected(ConnectionView connection, CloseReason reason) {
    events.disconnected(connection, reason);
  }

  @Override
  public void refused(ConnectionView connection, LoginFailure failure) {
    events.refused(connection, failure);
  }

  @Override
  public void connectionsChanged(AccountView account) {
    events.moved(account);
  }

  @Override
  public void traced(CompletedTrace trace) {
    events.traced(trace);
  }

  @Override
  public void event(String about, String type, Consumer<JsonOut> fields) {
    events.tell(about, type, fields);
  }
}
