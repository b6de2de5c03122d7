package io.natrium.kernel.plugin.context;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.link.ServerLinks;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.protocol.Protocols;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.transport.Transports;

/**
 * The parts of the kernel that plugins reach. Plugins never see these objects, only views of them
 * that enter each registration in a ledger.
 */
public record KernelServices(
    ServerIdentity identity,
    Transports transports,
    Protocols protocols,
    Sessions sessions,
    Sessions thirdPartySessions,
    ServerLinks links,
    Accounts accounts,
    AuthenticatorSlots auth,
    InterceptorSlots interceptors,
    Monitoring monitoring,
    Monitoring thirdPartyMonitoring,
    Departures departures,
    MemoryBudget memory) {

  Monitoring monitoringFor(Class<?> plugin) {
    return isOwn(plugin) ? monitoring : thirdPartyMonitoring;
  }

  Sessions sessionsFor(Class<?> plugin) {
    return isOwn(plugin) ? sessions : thirdPartySessions;
  }

  /** Natrium's own plugins are told by their package, which also holds on a class path. */
  public static boolean isOwn(Class<?> plugin) {
    // The entry object of a PF4J plugin is the kernel's, but its code is not.
    return plugin.getName().startsWith("io.natrium.")
        && !plugin.getPackageName().equals("io.natrium.kernel.plugin.pf4j");
  }
}
