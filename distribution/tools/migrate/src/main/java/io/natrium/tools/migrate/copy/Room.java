package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.NoRoomException;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what happens when the target cannot hold new messages beside those that they replace. The
 * copies of a run share it, since any of them may hold what the others lack. Thread: any.
 */
public final class Room {
  /** What matters more. */
  public enum Policy {
    /** The copies may be opened at any moment, so the run fails. */
    KEEP,
    /** The origin is expected to last, so removals go ahead of their replacements. */
    MAKE
  }

  private record Tenant(Migration migration, String name) {}

  private final Policy policy;
  private final List<Tenant> tenants = new ArrayList<>();
  private final Set<Tenant> warned = new HashSet<>();
  private boolean hasArchive;
  private long removedEarly;

  public Room(Policy policy) {
    this.policy = policy;
  }

  synchronized void add(Migration migration, StreamInfo origin) {
    if (policy == Policy.MAKE) {
      tenants.add(new Tenant(migration, origin.name()));
    }
    hasArchive |= origin.config().object("metadata").has("natrium.archive");
  }

  boolean isForStandby() {
    return policy == Policy.KEEP;
  }

  /** How many messages were removed ahead of their replacements. */
  synchronized long removedEarly() {
    return removedEarly;
  }

  /** Returns when an append that has lacked room is worth another attempt, or else fails. */
  void await(MigrationException lack, Retry retry) {
    NoRoomException failure =
        new NoRoomException(
            lack.reason()
                + (policy == Policy.KEEP
                    ? "; a standby removes nothing before its replacement has arrived, so the target needs room for both"
                    : ""));
    // Uploads to an archive make room at no risk, so they get their time first.
    if (policy == Policy.MAKE && (retry.isExhausted() || !hasArchive()) && make()) {
      retry.onProgress();
    } else {
      retry.after(failure);
    }
  }

  private synchronized boolean hasArchive() {
    return hasArchive;
  }

  /** Also keeps a copy from being made again meanwhile, which holds this lock. */
  private synchronized boolean make() {
    long before = removedEarly;
    for (Tenant each : tenants) {
      Migration migration = each.migration();
      migration
          .findCopy(migration.ledger().get(each.name()))
          .ifPresent(copy -> removeEarly(each, copy));
    }
    return removedEarly > before;
  }

  private void removeEarly(Tenant tenant, StreamInfo copy) {
    Migration migration = tenant.migration();
    Removals removals;
    try {
      removals =
          Removals.find(
              migration,
              copy,
              StreamCopy.awaitOrigin(migration, copy.name(), copy.copyOf(), copy.last()));
    } catch (DivergedException e) {
      return; // the next step of that stream finds it too, and sets the copy aside
    }
    if (removals.isEmpty()) {
      return;
    }
    if (warned.add(tenant)) {
      migration
          .report()
          .say(
              "Warning: "
                  + migration.report().name(copy.name())
                  + ": the target lacks room, so what the origin has removed goes before its replacement arrives, and the copy is incomplete until this run ends; add room, or use 'copy --standby', which stops instead");
    }
    Ledger ledger = migration.ledger();
    StreamRecord incomplete = ledger.get(copy.name()).incomplete();
    try {
      ledger.note(incomplete, Retry.never());
    } catch (MigrationException e) {
      if (!e.lacksRoom()) {
        ledger.note(incomplete);
      }
    }
    removedEarly += removals.apply();
    ledger.note(incomplete); // if the target was too full even for that
  }
}
