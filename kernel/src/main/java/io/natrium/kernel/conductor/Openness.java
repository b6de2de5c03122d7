package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.UserCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator of users whom nobody checks. The kernel reads the users of accounts, so no
 * unknown key reveals that the plugin which checks them is missing. Thread: any.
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
}
