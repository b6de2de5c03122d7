package io.natrium.tools.migrate.copy;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;

/**
 * Keeps the messages of a copy that cannot follow its origin. Each step can be repeated after a
 * crash. Owner: one thread for each stream.
 */
public record Aside(Migration migration, String name) {
  private StreamRecord record() {
    return migration.ledger().get(name);
  }

  private StreamRecord frozen() {
    return migration.ledger().frozen(record());
  }

  /** Takes the subjects from the copy, and the copy out of the migration. */
  public void park() {
    StreamInfo copy = migration.findCopy(record()).orElse(null);
    if (copy == null || copy.messages() == 0) {
      migration.remove(name);
      return;
    }
    migration.ledger().write(frozen().parked(Configs.unparked(copy, record())));
    migration.target().update(Configs.parked(copy));
    migration.ledger().write(record().phase(Phase.ASIDE).run(""));
    migration.report().say(name, describe(copy) + " is set aside");
  }

  /** Frees the name. JetStream cannot rename a stream, so the messages move to another one. */
  public void rename() {
    migration.ledger().write(record()); // stops another run that does the same
    StreamInfo copy = migration.findCopy(record()).orElse(null);
    if (copy != null && copy.messages() > 0) {
      JsonObject config = Configs.renamed(copy);
      String other = config.text("name");
      try {
        duplicate(copy, config);
        migration.report().say(name, describe(copy) + " is set aside as " + other);
      } catch (MigrationException e) {
        if (!e.lacksRoom() && !(e instanceof RejectedException)) {
          throw e;
        }
        giveUp(copy, other, e);
        return;
      }
    }
    migration.deleteCopy(record());
  }

  private void giveUp(StreamInfo copy, String other, MigrationException cause) {
    migration.ledger().write(record());
    if (migration.ledger().find(other).isPresent()
        && migration
            .findCopy(record())
            .filter(now -> now.messages() == copy.messages())
            .isPresent()) {
      migration.remove(other);
    }
    if (!migration.acceptsLoss(name)) {
      throw new MigrationException(
          "%s: %s cannot be set aside: %s; change that, or delete the copy with --accept-loss"
              .formatted(migration.report().name(name), describe(copy), cause.reason()),
          cause);
    }
    migration.report().say(name, cause.reason());
    discard();
  }

  /** Deletes a copy whose loss the operator has accepted. */
  public void discard() {
    migration
        .findCopy(record())
        .ifPresent(
            copy ->
                migration
                    .report()
                    .say(name, "deleting " + describe(copy) + ", as --accept-loss allows"));
    migration.deleteCopy(record());
  }

  private static String describe(StreamInfo copy) {
    return "its copy of " + Report.count(copy.messages(), "message");
  }

  private void duplicate(StreamInfo copy, JsonObject config) {
    JetStream target = migration.target();
    String other = config.text("name");
    migration
        .ledger()
        .write(
            StreamRecord.of(other, copy.copyOf(), record().origin())
                .formerName(name)
                .phase(Phase.ASIDE));
    target.request("STREAM.CREATE." + other, config.members());
    Migration within =
        new Migration(
            target,
            target,
            migration.ledger(),
            new Throttle(Long.MAX_VALUE),
            migration.report(),
            migration.acceptedLoss());
    Progress.during(
        within,
        "Setting aside",
        2 * copy.bytes(),
        () -> {
          transfer(within, copy, other);
          Comparison result =
              Comparison.of(within, copy, target.stream(other), OriginReader.Need.LEADER);
          if (!result.isEqual() || result.equal() != copy.messages()) {
            throw new MigrationException(
                "%s differs from %s (%s); delete it, and run the command again"
                    .formatted(other, name, result.summary()));
          }
        });
    migration.ledger().note(migration.ledger().get(other).completeLike(frozen()));
  }

  /** A closed stream answers only gets. */
  private static void transfer(Migration within, StreamInfo copy, String other) {
    JetStream target = within.target();
    Retry retry = target.retry();
    long reached = 0;
    for (StreamInfo to = target.stream(other); to.last() < copy.last(); to = target.stream(other)) {
      if (to.last() > reached) {
        reached = to.last();
        retry.onProgress();
      }
      try (OriginReader reader = within.read(copy, reached, copy.last(), OriginReader.Need.LEADER);
          BatchWriter writer = new BatchWriter(target, to)) {
        writer.transfer(reader, new PeakRate());
      } catch (UnavailableException e) {
        retry.after(e);
      }
    }
  }
}
