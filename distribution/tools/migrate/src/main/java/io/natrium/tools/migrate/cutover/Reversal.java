package io.natrium.tools.migrate.cutover;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Takes a finished switch back: fences the target, and lifts the fence of the origin. It deletes no
 * stream, and can be repeated. Owner: the main thread.
 */
public record Reversal(Flow flow, Findings findings, Report report) {
  public void run() {
    Workers.each(
        flow.streams(),
        each -> {
          checkMessages(each);
          checkConsumers(each);
        });
    List<Migration> accounts =
        flow.streams().stream().map(StreamRef::migration).distinct().toList();
    accounts.forEach(this::checkNewStreams);
    findings.print();
    findings.requireNoProblem("reverted");
    flow.streams().forEach(each -> each.write(each.record().phase(Phase.REVERTING)));
    report.say("Fencing " + Report.count(flow.streams().size(), "stream") + " at the target");
    Workers.each(flow.streams(), this::fence);
    Workers.each(flow.streams(), this::checkMessages);
    Fence.lift(flow, run -> true);
    flow.streams().forEach(each -> each.migration().ledger().remove(each.name()));
    accounts.forEach(each -> each.ledger().deleteIfEmpty());
    findings.print();
    report.say(
        "Reverted "
            + Report.count(flow.streams().size(), "stream")
            + ". Move the clients to the origin now.");
    if (findings.hasProblem()) {
      throw new MigrationException(
          "messages reached the target meanwhile; publish them again at the origin");
    }
  }

  private void checkNewStreams(Migration account) {
    Set<String> known = new HashSet<>(account.origin().streamNames());
    for (String name : account.target().streamNames()) {
      if (!known.contains(name) && !name.equals(Ledger.STREAM)) {
        findings.add(
            account,
            Finding.Kind.AT_RISK.of(
                name, "only the target has this stream", "restore its backup at the origin"));
      }
    }
  }

  private void checkMessages(StreamRef stream) {
    Migration migration = stream.migration();
    StreamRecord record = stream.record();
    StreamInfo origin =
        migration
            .origin()
            .findStream(stream.name())
            .filter(info -> info.created().equals(record.created()))
            .orElse(null);
    if (origin == null || origin.last() < record.last()) {
      findings.add(
          migration,
          Finding.Kind.MISSED.of(
              stream.name(),
              "the origin no longer has the stream as it was switched",
              "restore a backup of the target"));
      return;
    }
    long last = record.last() < 0 ? origin.last() : record.last();
    long newer =
        migration.target().findStream(stream.name()).map(StreamInfo::last).orElse(0L) - last;
    if (newer > 0) {
      findings.add(
          migration,
          Finding.Kind.MISSED
              .of(
                  stream.name(),
                  "only the target has those after " + last,
                  "restore a backup of the target into an empty system")
              .count(newer));
    }
  }

  private void checkConsumers(StreamRef stream) {
    Map<String, ConsumerInfo> before = durables(stream.migration().origin(), stream);
    durables(stream.migration().target(), stream)
        .forEach(
            (name, now) -> {
              ConsumerInfo then = before.get(name);
              // What was open at the switch is still open at the origin.
              long repeated =
                  then == null
                      ? now.delivered().sequence()
                      : Math.max(0, now.delivered().sequence() - then.delivered().sequence())
                          + then.ackPending();
              if (repeated > 0) {
                findings.add(
                    stream.migration(),
                    Finding.Kind.REPEATED
                        .of(
                            stream.name(),
                            "the origin does not know what the target has delivered",
                            "")
                        .consumer(name)
                        .count(repeated));
              }
            });
  }

  private static Map<String, ConsumerInfo> durables(JetStream side, StreamRef stream) {
    return side.findStream(stream.name()).map(side::consumers).orElse(List.of()).stream()
        .filter(ConsumerInfo::isDurable)
        .collect(Collectors.toMap(ConsumerInfo::name, each -> each));
  }

  private void fence(StreamRef stream) {
    JetStream target = stream.migration().target();
    target
        .findStream(stream.name())
        .ifPresent(
            info -> {
              JsonObject config = info.config();
              if (!config.has("mirror") && !config.flag("sealed")) {
                List<JsonObject> inner =
                    config.objects("sources").stream()
                        .filter(each -> flow.upstream(stream, each).isPresent())
                        .toList();
                target.update(Configs.fenced(config, stream.record().run(), inner));
              }
              Workers.each(
                  target.consumers(info).stream().filter(Fence::isRunning).toList(),
                  each -> Fence.pause(target, stream.name(), each, Configs.FENCE_PAUSE));
            });
  }
}
