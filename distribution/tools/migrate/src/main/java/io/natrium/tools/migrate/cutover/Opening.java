package io.natrium.tools.migrate.cutover;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.Room;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.TakenOverException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries out a switch that is decided. It can be repeated, and is never undone. Owner: the main
 * thread.
 */
public final class Opening {
  private final Flow flow;
  private final Report report;
  private final Map<StreamRef, Long> openedAt = new ConcurrentHashMap<>();

  public Opening(Flow flow, Report report) {
    this.flow = flow;
    this.report = report;
  }

  /** Finishes the switch of a former run. */
  public void resume(Waits waits) {
    requireFence();
    Set<StreamRef> emptied = ConcurrentHashMap.newKeySet();
    Workers.each(
        flow.streams(),
        each -> {
          if (mayBeEmptied(each)) {
            emptied.add(each);
          }
        });
    reload(emptied, waits).finish(any -> true);
    List<StreamRef> tails = tails();
    if (!tails.isEmpty()) {
      try {
        Closing closing = reload(flow.streams(), waits);
        copyTails(closing);
        closing.reportUnsent();
      } catch (MigrationException e) {
        if (e instanceof TakenOverException || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        if (!tails.stream().allMatch(StreamRef::acceptsLoss)) {
          throw new MigrationException(
              "%s. Run 'switch' again, or open %s without their last messages with --accept-loss"
                  .formatted(e.reason(), tails),
              e);
        }
        tails.forEach(
            each -> report.say("Warning: " + each + ": may miss messages: " + e.reason()));
        forgetTails();
      }
    }
    open();
    finish();
  }

  /** Fails if somebody has given the origin its clients back while the target was away. */
  private void requireFence() {
    List<Optional<StreamInfo>> streams;
    try {
      streams =
          Workers.map(
              flow.streams().stream().filter(each -> !each.record().hasTail()).toList(),
              each -> each.migration().origin().findStream(each.name()));
    } catch (MigrationException e) {
      report.say("Warning: cannot check that the origin is still fenced: " + e.reason());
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

  /** A restart of the target empties a memory stream. */
  private static boolean mayBeEmptied(StreamRef stream) {
    return stream
        .migration()
        .target()
        .findStream(stream.name())
        .map(copy -> !copy.copyOf().isEmpty() && copy.config().text("storage").equals("memory"))
        .orElse(true);
  }

  private Closing reload(Collection<StreamRef> streams, Waits waits) {
    Map<StreamRef, StreamCopy> copies = new ConcurrentHashMap<>();
    Room room = new Room(Room.Policy.MAKE);
    Workers.each(
        streams,
        each -> {
          each.migration().throttle().lift();
          StreamCopy copy =
              new StreamCopy(each.migration(), each.migration().origin().stream(each.name()), room);
          copy.append();
          copies.put(each, copy);
        });
    return new Closing(flow, copies, waits);
  }

  private List<StreamRef> tails() {
    return flow.streams().stream().filter(each -> each.record().hasTail()).toList();
  }

  void copyTails(Closing closing) {
    if (!tails().isEmpty()) {
      report.say(
          "Decided; copying the rest of "
              + Report.count(tails().size(), "stream")
              + " fed from outside");
      closing.afterDecision();
      forgetTails();
    }
  }

  private void forgetTails() {
    Workers.each(tails(), each -> each.write(each.record().phase(Phase.OPENING).tail(false)));
  }

  /** Opens the copies, and needs only the target for it. */
  void open() {
    report.say("Opening " + Report.count(flow.streams().size(), "stream") + " at the target");
    Set<StreamRef> opened = new HashSet<>();
    for (List<StreamRef> group : flow.openingOrder()) {
      Workers.each(
          group,
          each -> {
            flow.interested(each).stream()
                .filter(link -> opened.contains(link.reader()))
                .forEach(this::awaitConsumer);
            open(each);
          });
      opened.addAll(group);
    }
  }

  private void open(StreamRef stream) {
    JetStream target = stream.migration().target();
    Retry retry = target.retry();
    StreamInfo copy = target.stream(stream.name());
    while (!copy.copyOf().isEmpty()) {
      openedAt.put(stream, copy.last());
      try {
        target.attempt(
            "STREAM.UPDATE." + stream.name(),
            Configs.opened(copy, stream.record()).members(),
            retry.answerTime());
        return;
      } catch (UnavailableException
          | RejectedException e) { // an earlier attempt may have opened it
        retry.after(e);
      }
      copy = target.stream(stream.name());
    }
  }

  private void awaitConsumer(Flow.Link link) {
    JetStream target = link.reader().migration().target();
    Retry retry = target.retry();
    try {
      while (target
          .findStream(link.reader().name())
          .filter(info -> info.stateOf(link.source()).number("active") < 0)
          .isPresent()) {
        retry.after(
            new MigrationException(
                link.reader() + " cannot copy " + link.upstream() + " at the target"));
      }
    } catch (MigrationException e) {
      if (link.isProven() || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      report.say("Warning: " + link.reader() + ": may miss messages: " + e.reason());
    }
  }

  /** Records the end. */
  void record() {
    Workers.each(
        flow.streams(),
        each -> {
          if (each.record().phase() != Phase.SWITCHED) {
            each.write(
                each.record()
                    .phase(Phase.OPENING)
                    .phase(Phase.SWITCHED)
                    .last(openedAt.getOrDefault(each, -1L)));
          }
        });
    flow.streams().stream()
        .map(each -> each.migration().ledger())
        .distinct()
        .forEach(Ledger::dropHeartbeat);
  }

  void finish() {
    record();
    report.say("The origin still answers gets, with old values. Run 'status' before you stop it.");
    report.say(
        "Switched "
            + Report.count(flow.streams().size(), "stream")
            + ". Move the clients to the target now.");
  }
}
