package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.Selection.Candidate;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.cutover.ConsumerCopies;
import io.natrium.tools.migrate.cutover.Fence;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.state.Configs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * What cannot be carried over. A problem keeps its stream from being copied, and all from being
 * switched. An obstacle stops only the switch. A warning is for the operator to judge. Thread: any.
 */
final class Findings {
  private final Migration migration;
  private final Set<String> moved;
  private final Map<String, String> problems = new ConcurrentSkipListMap<>();
  private final Map<String, String> obstacles = new ConcurrentSkipListMap<>();
  private final Set<String> warnings = new ConcurrentSkipListSet<>();

  private Findings(Migration migration, List<Candidate> candidates) {
    this.migration = migration;
    moved = candidates.stream().map(Candidate::name).collect(Collectors.toSet());
  }

  /** Asks both sides, and changes nothing. */
  static Findings of(Migration migration, Selection selection, List<Candidate> candidates) {
    Findings findings = new Findings(migration, candidates);
    findings.inspectServers();
    Workers.each(candidates, findings::inspect);
    Workers.each(selection.switched(), findings::inspectSwitched);
    if (!new Fence(migration).mayProbe()) {
      findings.warn(
          "permissions",
          "the user at the origin may not publish to _NATRIUM.>, so a switch can miss a publish that is delayed in replication");
    }
    if (!selection.mqttStreams().isEmpty()) {
      findings.warn(
          String.join(", ", selection.mqttStreams()),
          "MQTT sessions and retained messages are not carried over");
    }
    Workers.each(
        migration.origin().streamNames().stream()
            .filter(name -> !findings.moved.contains(name))
            .toList(),
        findings::inspectRemaining);
    return findings;
  }

  private void inspectServers() {
    JsonObject origin = migration.origin().serverInfo();
    if (origin.text("version").matches("([01]|2\\.(\\d|10))\\..*")) {
      throw new MigrationException(
          "the origin is nats-server "
              + origin.text("version")
              + "; 2.11 or later is needed to pause consumers");
    }
    long max = migration.target().serverInfo().number("max_payload");
    if (origin.number("max_payload") > max) {
      warn(
          "max_payload",
          "it is "
              + origin.number("max_payload")
              + " at the origin and "
              + max
              + " at the target; a larger message stops the copy");
    }
  }

  private void inspectSwitched(String name) {
    if (migration
        .origin()
        .findStream(name)
        .filter(info -> Configs.takesPublishes(info.config()))
        .isPresent()) {
      problems.put(
          name,
          "it was switched, but takes publishes at the origin again; to start over, delete it at the target");
    }
  }

  private void inspect(Candidate stream) {
    String name = stream.name();
    if (stream
        .atTarget()
        .filter(other -> !other.copyOf().equals(stream.record().created()))
        .isPresent()) {
      problems.put(
          name,
          "the target has another stream of this name; delete it, or leave it out with --streams");
      return;
    }
    if (!Configs.fencedBy(stream.origin().config()).isEmpty()
        && !stream.record().config().has("name")) {
      problems.put(
          name,
          "an earlier migration has fenced it; give it its subjects back, or leave it out with --streams");
      return;
    }
    JsonObject config = Configs.standby(stream.origin(), stream.record());
    List<ConsumerInfo> consumers = migration.origin().consumers(stream.origin());
    check(name, config, stream.origin().bytes(), consumers);
    inspectConfig(stream, config);
    if (stream.origin().hasRetention("interest")) {
      consumers.stream()
          .filter(each -> !each.isDurable() && !moved.contains(each.copyingStream()))
          .findFirst()
          .ifPresent(
              each ->
                  warn(
                      name,
                      "messages that wait only for "
                          + each.name()
                          + " or another consumer that does not move are dropped at the switch"));
    }
    new ConsumerCopies(migration).predict(stream.origin(), consumers).forEach(this::add);
  }

  private void add(Finding finding) {
    switch (finding.kind()) {
      case NOTE, REPEATED, AT_RISK -> warn(finding.name(), finding.text());
      case MISSED, BLOCKED -> obstacles.put(finding.name(), finding.text());
      case REFUSED -> problems.put(finding.stream(), finding.text());
    }
  }

  private void check(String name, JsonObject config, long bytes, List<ConsumerInfo> consumers) {
    List<Map<String, Object>> durables =
        consumers.stream()
            .filter(ConsumerInfo::isDurable)
            .map(each -> Map.<String, Object>of("config", each.config().members()))
            .toList();
    String what = "";
    try {
      migration
          .target()
          .request("STANDBY.CHECK." + name, Map.of("config", config.members(), "bytes", bytes));
      what = "a consumer does not fit: ";
      for (List<Map<String, Object>> part : new ConsumerCopies(migration).requests(durables)) {
        migration
            .target()
            .request(
                "STANDBY.CHECK." + name, Map.of("config", config.members(), "consumers", part));
      }
    } catch (RejectedException e) {
      problems.put(
          name,
          what
              + e.reason().replace("STANDBY.CHECK." + name + " (", "it (")
              + (e.code() == RejectedException.NOT_CLUSTERED ? "; use --replicas 1" : ""));
    }
  }

  private void inspectConfig(Candidate stream, JsonObject config) {
    String name = stream.name();
    if (config.flag("allow_msg_schedules")) {
      warn(name, "the switch is undone if a schedule keeps firing during the fence");
    }
    if (config.flag("no_ack")) {
      warn(name, "it has no_ack, so what is published during the fence is lost");
    }
    if (!config.object("placement").members().isEmpty() && stream.copy().isEmpty()) {
      warn(
          name,
          "the target needs servers for its placement "
              + Json.text(config.object("placement").members())
              + ", unless you use --no-placement");
    }
    for (JsonObject source : StreamInfo.upstreams(config)) {
      if (!moved.contains(StreamInfo.localName(source))) {
        inspectUpstream(name, source);
        warn(
            name,
            "it copies "
                + (source.has("external") ? "the external stream " : "")
                + source.text("name")
                + ", which does not move with it and must be reachable from the target");
      }
    }
  }

  /** The removal of a source drops what is held for it, and a mirror cannot be stopped at all. */
  private void inspectUpstream(String name, JsonObject source) {
    if (source.has("external")) {
      warn(
          name,
          "it can lose messages if "
              + source.text("name")
              + " is a work queue or an interest stream");
      return;
    }
    migration
        .origin()
        .findStream(source.text("name"))
        .filter(
            upstream ->
                !upstream.hasRetention("limits") && Configs.fencedBy(upstream.config()).isEmpty())
        .ifPresent(
            upstream ->
                obstacles.put(
                    name,
                    "it consumes " + upstream.name() + ", so both must be switched together"));
  }

  /** A stream that stays may be offline, which must not stop the others. */
  private void inspectRemaining(String name) {
    try {
      JsonObject config =
          migration
              .origin()
              .attempt("STREAM.INFO." + name, Map.of(), Duration.ofSeconds(3))
              .object("config");
      StreamInfo.upstreams(config).stream()
          .map(StreamInfo::localName)
          .filter(moved::contains)
          .forEach(
              upstream ->
                  warn(
                      name,
                      "it stays at the origin, and gets nothing from "
                          + upstream
                          + " after the switch"));
    } catch (RejectedException | UnavailableException e) {
      warn(name, "it stays at the origin, and its sources are unknown: " + e.reason());
    }
  }

  private void warn(String subject, String text) {
    warnings.add(subject + ": " + text);
  }

  void addProblem(String stream, String text) {
    problems.put(stream, text);
  }

  boolean allows(Candidate stream) {
    return !problems.containsKey(stream.name());
  }

  void print() {
    warnings.forEach(each -> migration.report().say("Warning: " + each));
    BiConsumer<String, String> print =
        (stream, text) -> migration.report().say("Problem: " + stream + ": " + text);
    problems.forEach(print);
    obstacles.forEach(print);
  }

  void requireSwitchable() {
    problems.putAll(obstacles);
    requireNoProblem();
  }

  void requireNoProblem() {
    if (!problems.isEmpty()) {
      throw new MigrationException(
          Report.count(problems.size(), "stream")
              + " cannot be switched: "
              + String.join(", ", problems.keySet()));
    }
  }
}
