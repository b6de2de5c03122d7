package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.config.TlsOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator of a server that admits everybody. The kernel reads the users of accounts, so
 * no unknown key reveals that the plugin which checks them is missing. Thread: any.
 */
record Openness(AuthCoordinator auth, ConfiguredUsers users, PluginHost plugins) {

  private static final Logger LOG = LoggerFactory.getLogger(Conductor.class);
  private static final String UNCHECKED =
      "accounts have users, but no plugin checks them, so anybody can connect;"
          + " add the plugin auth-basic";

  /** Ends a start, once the plugins run, if nobody would check the users. */
  void refuseUncheckedUsers() {
    if (hasUncheckedUsers()) {
      throw new ServerStartException(UNCHECKED);
    }
  }

  /** Logs the same after a reload, which leaves the server as open as it was. */
  void reportUncheckedUsers() {
    if (hasUncheckedUsers()) {
      LOG.error(UNCHECKED);
    }
  }

  private boolean hasUncheckedUsers() {
    return !users.inAccounts().isEmpty()
        && !users.onlySystemConfigured()
        && !auth.required()
        && plugins.providers(UserCheck.class).isEmpty();
  }

  /** Whether every client needs credentials or a certificate. */
  boolean isClosed(ListenerOptions listener) {
    TlsOptions tls = listener.tls();
    return auth.required()
        || (tls != null && (tls.verify() || tls.verifyAndMap()) && !listener.allowNonTls());
  }

  void report(ListenerOptions listener) {
    if (isClosed(listener)) {
      return;
    }
    String host = listener.host();
    if (host.equals("localhost") || host.equals("::1") || host.startsWith("127.")) {
      LOG.info("Clients on this machine may connect without credentials");
    } else {
      LOG.warn(
          "Everyone who reaches {} may connect without credentials; configure \"authorization\" or"
              + " \"accounts\", or listen on 127.0.0.1",
          host);
    }
  }
}
