package io.natrium.kernel.conductor;

import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.monitor.AbsentParts;
import io.natrium.kernel.monitor.AccountsDocument;
import io.natrium.kernel.monitor.ConnectionsDocument;
import io.natrium.kernel.monitor.MonitorRegistry;
import io.natrium.kernel.monitor.QueuesDocument;
import io.natrium.kernel.monitor.ServerFacts;
import io.natrium.kernel.monitor.ServerHeader;
import io.natrium.kernel.monitor.ServerStatsDocument;
import io.natrium.kernel.monitor.SubscriptionsDocument;
import io.natrium.kernel.monitor.VarzDocument;
import io.natrium.kernel.session.Connections;
import io.natrium.kernel.session.ServerSessions;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.system.AccountEvents;
import io.natrium.kernel.system.SystemServices;
import io.natrium.kernel.system.SystemThread;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.SystemEvents;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the services and events of the system account. Owned by the conductor. */
final class SystemAccess {

  private static final long REPEAT_SECONDS = 30;
  private static final long FIRST_STATS_MILLIS = 250;
  private static final long STATS_MILLIS = 10_000;

  private final Accounts accounts;
  private final Connections connections;
  private final Traffic traffic;
  private final SystemThread thread = new SystemThread("natrium-system");
  private volatile SessionEvents events = SessionEvents.NONE;
  private SystemServices services;
  private Registration repeating;
  private Registration broadcasting;

  SystemAccess(Accounts accounts, Connections connections, Traffic traffic) {
    this.accounts = accounts;
    this.connections = connections;
    this.traffic = traffic;
  }

  void open(
      ServerSessions sessions,
      ServerHeader header,
      Supplier<ServerFacts> facts,
      MonitorRegistry documents,
      SystemServices.Reload reload,
      ConductorThread conductor) {
    thread.begin();
    String id = header.identity().id();
    ServerStatsDocument stats = new ServerStatsDocument(accounts, connections, traffic, documents);
    AccountsDocument ofAccounts = new AccountsDocument(accounts, connections, documents, id);
    documents.provide(
        "VARZ",
        new VarzDocument(header, facts, documents, accounts, connections, traffic, stats)::write);
    documents.provide("CONNZ", new ConnectionsDocument(accounts, connections, id)::write);
    documents.provide("SUBSZ", new SubscriptionsDocument(accounts, id)::write);
    documents.provide("ACCOUNTZ", ofAccounts::list);
    documents.provide("ACCSTATZ", ofAccounts::statistics);
    documents.provide("IPQUEUESZ", new QueuesDocument(documents)::write);
    documents.describe(MonitorRegistry.QUEUES + "System sendQ", thread::describe);
    AbsentParts.provide(documents, header.identity());
    AccountEvents told =
        new AccountEvents(
            sessions.system(), sessions::server, header, accounts, ofAccounts, thread);
    services = new SystemServices(sessions.system(), header, documents, connections, thread);
    services.serveServer(stats, reload);
    services.serveAccounts(ofAccounts, told);
    services.serveCounts(accounts, conductor.executor());
    repeating = conductor.repeat(told::repeat, REPEAT_SECONDS, REPEAT_SECONDS, TimeUnit.SECONDS);
    broadcasting =
        conductor.repeat(
            () -> told.tell(stats), FIRST_STATS_MILLIS, STATS_MILLIS, TimeUnit.MILLISECONDS);
    events = told;
  }

  SessionEvents events() {
    return events;
  }

  /** Publishes an event of a plugin; ignored while the server does not run. */
  void tell(String about, String type, Consumer<JsonOut> fields) {
    if (events instanceof SystemEvents open) {
      open.tell(about, type, fields);
    }
  }

  /** Publishes that lame duck mode begins. */
  void tellLameDuck() {
    tellEnd("LAMEDUCK");
  }

  private void tellEnd(String what) {
    if (events instanceof AccountEvents open) {
      open.tellEnd(what);
    }
  }

  void close() {
    tellEnd("SHUTDOWN");
    events = SessionEvents.NONE;
    if (services != null) {
      repeating.close();
      broadcasting.close();
      services.close();
    }
    thread.close();
  }

  void awaitEnd() {
    thread.awaitEnd();
  }
}
