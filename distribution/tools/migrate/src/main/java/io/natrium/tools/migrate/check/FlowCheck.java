package io.natrium.tools.migrate.check;

import static io.natrium.tools.migrate.finding.Finding.Kind.AT_RISK;
import static io.natrium.tools.migrate.finding.Finding.Kind.BLOCKED;
import static io.natrium.tools.migrate.finding.Finding.Kind.MISSED;
import static io.natrium.tools.migrate.finding.Finding.Kind.NOTE;
import static io.natrium.tools.migrate.finding.Finding.Kind.REPEATED;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Checks what flows into and out of the moved streams of an account. Thread: any. */
record FlowCheck(Migration migration, Flow flow, Consumer<Finding> out) {
  private static final Duration IDLE = Duration.ofSeconds(2);
  private static final int MAX_NAMED = 5;

  void run(List<Candidate> moved) {
    Workers.each(moved, this::checkMoved);
    Set<StreamRef> all = new HashSet<>(flow.streams());
    Workers.each(
        migration.origin().streamNames().stream()
            .filter(name -> !all.contains(new StreamRef(migration, name)))
            .toList(),
        name -> checkRemaining(name, moved));
    checkImports(moved);
  }

  private void checkMoved(Candidate stream) {
    JsonObject config = flow.config(stream.ref());
    for (StreamRef each : flow.loops(stream.ref())) {
      out.accept(
          MISSED.of(
              each.name(),
              stream.name() + " republishes to it and is fed by it, so neither can close first",
              "break the loop for the switch"));
    }
    boolean isOutsideMirror = flow.isOutsideMirror(stream.ref());
    if (isOutsideMirror && !stream.origin().hasRetention("limits")) {
      for (Flow.Link each : flow.readers(stream.ref())) {
        out.accept(
            AT_RISK.of(
                stream.name(),
                "no fence stops this mirror, or " + each.reader() + " from consuming it",
                "switch while it is idle"));
      }
    }
    if (isOutsideMirror || config.flag("allow_msg_schedules")) {
      for (StreamRef each : flow.receivers(stream.ref())) {
        out.accept(
            AT_RISK.of(
                each.name(),
                stream.name()
                    + " republishes to it, and no fence stops a "
                    + (isOutsideMirror ? "mirror" : "schedule"),
                "switch while that is idle"));
      }
    }
    if (!config.flag("sealed")) {
      Workers.each(
          StreamInfo.upstreams(config).stream()
              .filter(each -> flow.upstream(stream.ref(), each).isEmpty())
              .toList(),
          each -> checkOutside(stream, each, config.has("mirror")));
    }
  }

  /** The removal of a source drops what is held for it, and a mirror cannot be stopped at all. */
  private void checkOutside(Candidate stream, JsonObject source, boolean isMirror) {
    String name = stream.name();
    boolean isExternal = source.has("external");
    String other =
        source.text("name") + (isExternal ? " at " + source.object("external").text("api") : "");
    Optional<StreamInfo> upstream =
        isExternal ? migration.origin().upstream(source) : migration.origin().findStream(other);
    boolean isConsumed =
        upstream
            .filter(
                info -> !info.hasRetention("limits") && Configs.fencedBy(info.config()).isEmpty())
            .isPresent();
    if (isConsumed && !isExternal) {
      out.accept(
          BLOCKED.of(
              name,
              "it consumes " + other + ", so both must be switched together",
              "add it to --streams"));
    } else if (isConsumed && isMirror) {
      out.accept(
          MISSED.of(
              name,
              "the mirror at the origin goes on consuming " + other,
              "switch both in one run with --and"));
    } else if (isConsumed
        && upstream.orElseThrow().hasRetention("interest")
        && !source.has("consumer")) {
      out.accept(
          MISSED.of(
              name,
              "the interest stream " + other + " holds nothing for it until the target connects",
              "switch both in one run with --and"));
    } else if (upstream.isEmpty() && isExternal) {
      out.accept(
          AT_RISK.of(
              name,
              other
                  + " does not answer, and may be an interest stream"
                  + (isMirror ? " or a work queue" : ""),
              "connect it, or export its STREAM.INFO"));
    } else {
      out.accept(
          NOTE.of(
              name,
              "it copies " + other + ", which does not move with it",
              "make it reachable from the target"));
    }
    StreamInfo origin = stream.origin();
    boolean isInferred =
        upstream.isPresent() && origin.isDrained(source, origin.askedAt() - IDLE.toNanos());
    if (!isMirror
        && !isInferred
        && origin.messages() < origin.last()
        && !migration.origin().reportsPositions()) {
      out.accept(
          REPEATED
              .of(
                  name,
                  "before 2.15, nats-server does not say how far it has sourced " + other,
                  "let it connect and catch up, or upgrade the origin")
              .count(upstream.map(StreamInfo::messages).orElse(Finding.UNKNOWN)));
    }
  }

  /** A stream that stays may be offline, which must not stop the others. */
  private void checkRemaining(String name, List<Candidate> moved) {
    JetStream origin = migration.origin();
    JsonObject config =
        origin.probe(origin.subject("STREAM.INFO." + name)).orElse(Json.EMPTY).object("config");
    if (!config.has("name")) {
      out.accept(
          NOTE.of(
              name,
              "it stays at the origin and does not answer, so what it exchanges with the others is unknown",
              ""));
    }
    if (migration.ledger().find(name).filter(each -> each.phase().isDecided()).isPresent()) {
      return;
    }
    String remedy = "add " + name + " to --streams";
    if (config.texts("subjects").stream()
        .anyMatch(
            each -> Subjects.overlap(each, Configs.fenceSubject(migration.ledger().run(), "*")))) {
      out.accept(
          BLOCKED.of(
              name,
              "its subjects overlap _NATRIUM.>, which the fence needs",
              "narrow them for the migration"));
    }
    for (Candidate each : moved) {
      if (Flow.republishes(config, flow.config(each.ref()))) {
        out.accept(
            MISSED.of(each.name(), name + " republishes to it, and stays at the origin", remedy));
      }
      if (Flow.republishes(flow.config(each.ref()), config)) {
        out.accept(
            MISSED.of(
                name, "it stays at the origin, and " + each.name() + " republishes to it", remedy));
      }
      if (StreamInfo.upstreams(config).stream()
          .map(StreamInfo::localName)
          .anyMatch(each.name()::equals)) {
        out.accept(
            AT_RISK.of(
                name,
                "it stays at the origin, and gets nothing from "
                    + each.name()
                    + " after the switch",
                remedy));
      }
    }
  }

  /** No request shows a client what its account imports. */
  private void checkImports(List<Candidate> moved) {
    if (migration.origin().user().text("account").equals("$G")) {
      return;
    }
    int othersUntil =
        flow.streams().stream()
            .filter(each -> !each.migration().equals(migration))
            .mapToInt(flow::sendsUntil)
            .max()
            .orElse(Integer.MAX_VALUE);
    List<String> early = new ArrayList<>();
    List<String> late = new ArrayList<>();
    for (Candidate each : moved) {
      if (Configs.takesPublishes(flow.config(each.ref())) && !each.origin().isBucket()) {
        boolean isDeclared = each.record().isImporter() && flow.hasImporters();
        boolean isLast = flow.closesAt(each.ref()) > othersUntil;
        if (isDeclared || isLast) {
          late.add(each.name());
        }
        if (!isLast && (isDeclared || !flow.hasImporters())) {
          early.add(each.name());
        }
      }
    }
    if (!early.isEmpty() && othersUntil != Integer.MAX_VALUE) {
      out.accept(
          AT_RISK.of(
              String.join(", ", early),
              "the command cannot see imports, and closes them while "
                  + laterStreams(moved, early)
                  + " can still store or republish what they import",
              flow.hasImporters()
                  ? "if so, stop the publishers of those for the switch"
                  : "if so, name them in --importers"));
    } else if (!early.isEmpty()) {
      out.accept(
          AT_RISK.of(
              String.join(", ", early),
              "the command cannot see imports and exports",
              "switch accounts that share these subjects together, with --and and --importers"));
    }
    if (!late.isEmpty()) {
      out.accept(
          REPEATED.of(
              String.join(", ", late),
              "they close last, and may import publishes that the exporter no longer acknowledges",
              "retry with the same Nats-Msg-Id"));
    }
  }

  /** Some streams of other accounts that send until the first of the named ones has closed. */
  private String laterStreams(List<Candidate> moved, List<String> names) {
    int first =
        moved.stream()
            .filter(each -> names.contains(each.name()))
            .mapToInt(each -> flow.closesAt(each.ref()))
            .min()
            .orElseThrow();
    List<String> later =
        flow.streams().stream()
            .filter(each -> !each.migration().equals(migration) && flow.sendsUntil(each) >= first)
            .map(StreamRef::toString)
            .toList();
    return later.size() > MAX_NAMED
        ? String.join(", ", later.subList(0, MAX_NAMED)) + " and others"
        : String.join(", ", later);
  }
}
