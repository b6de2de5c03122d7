package io.natrium.tools.migrate.cutover;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.consumer.ConsumerState;
import io.natrium.tools.migrate.consumer.Handover;
import io.natrium.tools.migrate.consumer.Survey;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.state.Configs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Gives a copy the durable consumers of its origin, with their states. Thread: any. */
public record ConsumerCopies(Migration migration) {
  private static final int MAX_STATE_BYTES = 512 << 10;
  private static final Duration POLL = Duration.ofMillis(100);

  /** What a switch would do to the consumers of a stream. It changes nothing. */
  public List<Finding> predict(StreamInfo origin, List<ConsumerInfo> consumers) {
    List<Finding> findings = new ArrayList<>();
    for (Handover each : Survey.of(migration, origin, consumers)) {
      findings.addAll(each.findings());
      if (each.consumer().takesAcks() && each.consumer().hasWorkers()) {
        findings.add(
            Finding.Kind.REPEATED
                .of(
                    origin.name(),
                    "its workers go on with what they have fetched, and only acknowledgements within --drain count",
                    "stop them first if they need longer")
                .consumer(each.consumer().name()));
      }
    }
    List<String> ephemeral =
        consumers.stream()
            .filter(each -> !each.isDurable() && !each.isInternal())
            .map(ConsumerInfo::name)
            .toList();
    if (!ephemeral.isEmpty()) {
      findings.add(
          Finding.Kind.NOTE.of(
              origin.name(),
              Report.count(ephemeral.size(), "ephemeral consumer")
                  + " will not be carried over: "
                  + String.join(", ", ephemeral.stream().limit(5).toList()),
              ""));
    }
    return findings;
  }

  /**
   * Lets the workers of paused consumers finish their messages, while the streams still take
   * publishes.
   *
   * @param deadline a {@code System.nanoTime()}
   */
  void awaitWorkers(StreamCopy copy, long deadline) {
    while (System.nanoTime() - deadline < 0
        && migration.origin().consumers(copy.origin()).stream()
            .anyMatch(each -> each.isDurable() && each.ackPending() > 0)) {
      Retry.sleep(POLL);
    }
  }

  /** Replaces the consumers of the copy, and says what they will repeat or miss. */
  void store(StreamCopy copy, List<ConsumerInfo> consumers) {
    JetStream target = migration.target();
    List<Handover> handovers = Survey.of(migration, copy.origin(), consumers);
    // Those of an earlier attempt go first, since their filters may overlap the new ones.
    Workers.each(
        target.consumerNames(copy.name()),
        name ->
            target.request(
                "CONSUMER.DELETE." + copy.name() + '.' + name,
                Map.of(),
                ApiError.CONSUMER_NOT_FOUND));
    long maxBytes = Math.min(MAX_STATE_BYTES, target.serverInfo().number("max_payload") / 4);
    List<List<Map<String, Object>>> entries =
        handovers.stream()
            .map(
                each ->
                    each.state()
                        .entries(Configs.unfenced(each.consumer(), copy.record()), maxBytes))
            .toList();
    ConsumerState.requests(target, entries.stream().map(parts -> parts.get(0)).toList())
        .forEach(firsts -> send(copy, firsts));
    entries.stream()
        .flatMap(parts -> parts.stream().skip(1))
        .forEach(part -> send(copy, List.of(part)));
    handovers.stream()
        .flatMap(each -> each.findings().stream())
        .forEach(
            each ->
                migration
                    .report()
                    .say(
                        "Consumer "
                            + migration.report().name(each.name())
                            + ": "
                            + withoutRemedy(each).text()));
    reportMissing(copy, handovers);
  }

  /**
   * The replicas of a nats-server stream can differ. A copy has the messages of the stream's
   * leader, but a consumer delivers those of its own. This is only a warning, because the counts
   * may also differ for a replica that is late with a removal.
   */
  private void reportMissing(StreamCopy copy, List<Handover> handovers) {
    String leader = copy.origin().leader();
    List<ConsumerInfo> elsewhere =
        handovers.stream()
            .map(Handover::consumer)
            .filter(each -> each.backlog() > 0 && !each.leader().equals(leader))
            .filter(each -> !each.startsAt("last_per_subject")) // each side counts in its own way
            .toList();
    if (Workers.map(elsewhere, each -> missing(copy, each)).stream().allMatch(n -> n <= 0)) {
      return;
    }
    copy.append(); // the consumers may have counted newer messages
    Workers.each(
        elsewhere,
        each -> {
          long count = missing(copy, each);
          if (count > 0) {
            Finding finding =
                Finding.Kind.AT_RISK
                    .of(
                        copy.name(),
                        "server "
                            + each.leader()
                            + " counts more for it than the stream's leader "
                            + leader
                            + " has",
                        "make "
                            + each.leader()
                            + " the stream's leader at the origin, and read them there")
                    .consumer(each.name())
                    .count(count);
            Report report = migration.report();
            report.say("Warning: " + report.name(finding.name()) + ": " + finding.text());
          }
        });
  }

  private long missing(StreamCopy copy, ConsumerInfo atOrigin) {
    String subject = "CONSUMER.INFO." + copy.name() + '.' + atOrigin.name();
    return atOrigin.backlog()
        - new ConsumerInfo(migration.target().request(subject, Map.of())).backlog();
  }

  private void send(StreamCopy copy, List<Map<String, Object>> entries) {
    migration
        .target()
        .request(
            "STANDBY.CONSUMERS." + copy.name(),
            Map.of("origin", copy.record().created(), "consumers", entries));
  }

  private static Finding withoutRemedy(Finding finding) {
    return finding.kind().of(finding.stream(), finding.cause(), "").count(finding.count());
  }
}
