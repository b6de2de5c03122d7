package io.natrium.gateway.link;

import io.natrium.shared.link.Dialect;
import io.natrium.shared.link.InterestWriter;
import io.natrium.shared.link.SubjectFilter;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.session.WireSink;

/**
 * Tells a server of another cluster what this cluster is interested in. That server takes the
 * interest of an account only after two commands have switched the account to interest-only mode
 * (GW-03, GW-11). Thread: any.
 */
final class GatewayInterest implements InterestListener {

  private final GatewayConnection connection;
  private final String cluster;
  private final InterestWriter lines;
  private boolean snapshotDone;

  GatewayInterest(GatewayConnection connection, String cluster, WireSink wire) {
    this.connection = connection;
    this.cluster = cluster;
    this.lines = new InterestWriter(wire, SubjectFilter.ALL, Dialect.ALL_ACCOUNTS);
  }

  @Override
  public synchronized void changed(String account, byte[] subject, byte[] queue, int weight) {
    announce(account);
    lines.changed(account, subject, queue, weight);
  }

  @Override
  public synchronized void changedAtLeaf(
      String origin, String account, byte[] subject, byte[] queue, int weight) {
    announce(account);
    lines.changedAtLeaf(origin, account, subject, queue, weight);
  }

  @Override
  public boolean takesOrigins() {
    return connection.takesOrigins();
  }

  private void announce(String account) {
    if (snapshotDone) {
      connection.boundAccounts();
    }
    if (connection.addAccount(account)) {
      command(GatewayInfo.INTEREST_BEGINS, account);
      if (snapshotDone) {
        command(GatewayInfo.INTEREST_COMPLETE, account);
      }
    }
  }

  /** All interest that there was at the beginning has been told. */
  synchronized void endSnapshot() {
    snapshotDone = true;
    connection.accounts().forEach(account -> command(GatewayInfo.INTEREST_COMPLETE, account));
  }

  private void command(int command, String account) {
    connection.send(GatewayInfo.aboutAccount(command, cluster, account).frame());
  }
}
