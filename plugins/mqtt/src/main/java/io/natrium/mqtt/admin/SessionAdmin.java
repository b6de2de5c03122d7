package io.natrium.mqtt.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** Offers the lookup and the deletion of sessions. Stateless. */
public final class SessionAdmin {
  private static final int MAX_ID_BYTES = 65_535;

  private SessionAdmin() {}

  /** Serves both until the plugin stops. */
  public static void serve(PluginContext context, MqttAccounts accounts) {
    ScheduledExecutorService thread = context.executors().pool("admin", 1);
    ClusterConnections cluster = new ClusterConnections(context);
    Deadlines deadlines = new Deadlines(thread);
    context.monitoring().register(new SessionsDocument(context, accounts, cluster, deadlines));
    context
        .accounts()
        .offer(
            new Accounts.Offer(SessionDeletion.SUBJECT, List.of(), true),
            account -> {
              accounts.onAccount(account);
              return Optional.of(
                  new SessionDeletion(account, accounts, cluster, deadlines, thread)::onRequest);
            });
  }

  static String checkedId(String clientId) {
    if (clientId.isEmpty() || clientId.getBytes(UTF_8).length > MAX_ID_BYTES) {
      throw new BadMonitorRequest(
          "\"client_id\" is required, with at most " + MAX_ID_BYTES + " bytes");
    }
    return clientId;
  }
}
