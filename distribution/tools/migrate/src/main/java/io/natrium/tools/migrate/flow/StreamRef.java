package io.natrium.tools.migrate.flow;

import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.state.StreamRecord;

/** A stream in one of the accounts of a run. */
public record StreamRef(Migration migration, String name) {
  public StreamRecord record() {
    return migration.ledger().get(name);
  }

  public boolean acceptsLoss() {
    return migration.acceptsLoss(name);
  }

  public void write(StreamRecord record) {
    migration.ledger().write(record);
  }

  @Override
  public String toString() {
    return migration.report().name(name);
  }
}
