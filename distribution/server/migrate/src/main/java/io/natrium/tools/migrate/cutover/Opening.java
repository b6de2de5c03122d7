package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Carries out a switch that is decided. It can be repeated, and is never undone. Owner: the main
 * thread.
 */
public record Opening(Migration migration, List<StreamRecord> records) {
  /**
   * Opens the copies, and needs only the target for it. An interest stream opens after the streams
   * that copy it, or it would drop the first publishes before they have their consumers.
   */
  public void open() {
    migration.report().say("Opening " + Report.count(records.size(), "stream") + " at the target");
    List<StreamRecord> closed = new ArrayList<>(records);
    while (!closed.isEmpty()) {
      List<StreamRecord> ready =
          closed.stream().filter(each -> readers(each, closed).isEmpty()).toList();
      List<StreamRecord> next =
          ready.isEmpty() ? List.copyOf(closed) : ready; // a cycle has no first
      Workers.each(
          next,
          each -> {
            if (!ready.isEmpty()) {
              readers(each, records).forEach(reader -> awaitConsumer(reader, each.stream()));
            }
            open(each);
          });
      closed.removeAll(new HashSet<>(next));
    }
  }

  /** Fails if somebody has given the origin its clients back while the target was away. */
  public void requireFence() {
    List<Optional<StreamInfo>> streams;
    try {
      streams = Workers.map(records, each -> migration.origin().findStream(each.stream()));
    } catch (MigrationException e) {
      migration
          .report()
          .say("Warning: cannot check that the origin is still fenced: " + e.reason());
      return;
    }
    for (StreamInfo each : streams.stream().flatMap(Optional::stream).toList()) {
      if (Configs.takesPublishes(each.config())) {
        throw new MigrationException(
            each.name()
                + " takes publishes at the origin again, so its copy is outdated; to start over, delete the copies and "
                + Ledger.STREAM
                + " at the target");
      }
    }
  }

  /** Copies again what a restart of the target has taken from memory streams since the decision. */
  public void refill() {
    Workers.each(
        records,
        record -> {
          Optional<StreamInfo> found = migration.target().findStream(record.stream());
          if (found.map(Opening::mayBeEmptied).orElse(true)) {
            StreamCopy copy = new StreamCopy(migration, migration.origin().stream(record.stream()));
            FencedStream stream = new FencedStream(migration, copy, Set.of());
            copy.append();
            stream.finish();
            new SourcePositions(migration, Map.of(copy.name(), stream)).store();
          }
        });
  }

  private static boolean mayBeEmptied(StreamInfo copy) {
    return !copy.copyOf().isEmpty() && copy.config().text("storage").equals("memory");
  }

  private static List<StreamRecord> readers(StreamRecord upstream, List<StreamRecord> among) {
    return upstream.config().text("retention").equals("interest")
        ? among.stream().filter(each -> !sourcesOf(each, upstream.stream()).isEmpty()).toList()
        : List.of();
  }

  /** A source with a consumer of the user's has it already. */
  private static List<JsonObject> sourcesOf(StreamRecord reader, String upstream) {
    return StreamInfo.upstreams(reader.config()).stream()
        .filter(source -> StreamInfo.localName(source).equals(upstream) && !source.has("consumer"))
        .toList();
  }

  private void awaitConsumer(StreamRecord reader, String upstream) {
    Retry retry = migration.target().retry();
    Predicate<StreamInfo> lacksOne =
        info ->
            sourcesOf(reader, upstream).stream()
                .anyMatch(source -> info.stateOf(source).number("active") < 0);
    while (migration.target().findStream(reader.stream()).filter(lacksOne).isPresent()) {
      retry.after(
          new MigrationException(reader.stream() + " cannot copy " + upstream + " at the target"));
    }
  }

  private void open(StreamRecord record) {
    JetStream target = migration.target();
    Retry retry = target.retry();
    StreamInfo copy = target.stream(record.stream());
    while (!copy.copyOf().isEmpty()) {
      try {
        target.attempt(
            "STREAM.UPDATE." + record.stream(),
            Configs.opened(copy, record).members(),
            retry.answerTime());
        return;
      } catch (UnavailableException
          | RejectedException e) { // an earlier attempt may have opened it
        retry.after(e);
      }
      copy = target.stream(record.stream());
    }
  }

  /** Removes the last sources at the origin, and records the end. */
  public void finish() {
    try {
      Workers.each(records, new Fence(migration)::complete);
    } catch (MigrationException e) {
      migration
          .report()
          .say("Warning: fenced streams at the origin keep their sources: " + e.reason());
    }
    Workers.each(
        records, each -> migration.ledger().write(each.phase(Phase.OPENING).phase(Phase.SWITCHED)));
    migration
        .report()
        .say(
            "Switched "
                + Report.count(records.size(), "stream")
                + ". Move the clients to the target now.");
  }
}
