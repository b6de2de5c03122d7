package io.natrium.tools.migrate.check;

import static io.natrium.tools.migrate.finding.Finding.Kind.AT_RISK;
import static io.natrium.tools.migrate.finding.Finding.Kind.NOTE;
import static io.natrium.tools.migrate.finding.Finding.Kind.REFUSED;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.consumer.ConsumerState;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.cutover.ConsumerCopies;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Layout;
import io.natrium.tools.migrate.state.Ledger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks one stream and its consumers. Thread: any. */
record StreamCheck(Migration migration, Consumer<Finding> out) {
  private static final String LEAVE_OUT = ", or leave it out with --streams";

  /** Checks what a switch would do. */
  void run(Candidate stream, Flow flow) {
    admit(stream)
        .ifPresent(
            consumers -> {
              checkConfig(stream, stream.standby());
              if (stream.origin().hasRetention("interest")) {
                consumers.forEach(each -> checkInterest(stream, each, flow));
              }
              new ConsumerCopies(migration).predict(stream.origin(), consumers).forEach(out);
            });
  }

  /** Checks only whether it can be copied, and returns its consumers if it gets that far. */
  Optional<List<ConsumerInfo>> admit(Candidate stream) {
    String name = stream.name();
    if (stream
        .atTarget()
        .filter(other -> !other.copyOf().equals(stream.record().created()))
        .isPresent()) {
      out.accept(
          REFUSED.of(
              name,
              "the target has another stream of this name",
              "delete it, as after a revert, and stop any controller that creates it" + LEAVE_OUT));
      return Optional.empty();
    }
    if (stream.hasForeignFence()) {
      out.accept(
          REFUSED.of(
              name, "an earlier migration has fenced it", "give it its subjects back" + LEAVE_OUT));
      return Optional.empty();
    }
    JsonObject config = stream.standby();
    for (String subject : config.texts("subjects")) {
      if (Subjects.overlap(subject, Ledger.SUBJECTS)
          || Subjects.overlap(subject, Configs.fenceSubject("*", "*"))) {
        out.accept(
            REFUSED.of(
                name,
                "its subject " + subject + " overlaps _NATRIUM.>, which the command needs",
                "narrow it for the migration"));
        return Optional.empty();
      }
    }
    Layout.shortfall(stream.record(), config)
        .ifPresent(
            cause -> out.accept(NOTE.of(name, cause, "use 'nats stream edit' after the switch")));
    List<ConsumerInfo> consumers = migration.origin().consumers(stream.origin());
    askTarget(name, config, stream.origin().bytes(), consumers);
    return Optional.of(consumers);
  }

  private void askTarget(String name, JsonObject config, long bytes, List<ConsumerInfo> consumers) {
    List<Map<String, Object>> durables =
        consumers.stream()
            .filter(ConsumerInfo::isDurable)
            .map(each -> Map.<String, Object>of("config", each.config().members()))
            .toList();
    String request = "STANDBY.CHECK." + name;
    String what = "";
    try {
      migration.target().request(request, Map.of("config", config.members(), "bytes", bytes));
      what = "a consumer does not fit: ";
      for (List<Map<String, Object>> part : ConsumerState.requests(migration.target(), durables)) {
        migration.target().request(request, Map.of("config", config.members(), "consumers", part));
      }
    } catch (RejectedException e) {
      String remedy =
          switch (e.code()) {
            case ApiError.NOT_CLUSTERED -> "use --replicas 1";
            case RejectedException.SUBJECT_OVERLAP ->
                "change the subjects of " + overlapping(config) + " at the target";
            default -> "change that at the target" + LEAVE_OUT;
          };
      out.accept(REFUSED.of(name, what + e.reason().replace(request + " (", "it ("), remedy));
    }
  }

  private String overlapping(JsonObject config) {
    return config.texts("subjects").stream()
        .flatMap(
            subject ->
                migration
                    .target()
                    .request("STREAM.NAMES", Map.of("subject", subject))
                    .texts("streams")
                    .stream())
        .filter(other -> !other.equals(config.text("name")))
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private void checkConfig(Candidate stream, JsonObject config) {
    String name = stream.name();
    if (config.flag("allow_msg_schedules")) {
      out.accept(
          NOTE.of(
              name,
              "the switch is undone if a schedule fires every second or two",
              "remove such a schedule, and publish it again at the target"));
    }
    if (config.flag("allow_msg_schedules") || config.has("subject_delete_marker_ttl")) {
      out.accept(
          NOTE.of(
              name,
              "its schedules or markers go on at the origin, and a leaf node that sources those skips as many messages at the target",
              "disconnect such a leaf node before the switch"));
    }
    if (config.flag("no_ack")) {
      out.accept(
          AT_RISK.of(
              name,
              "it has no_ack, so its publishers do not notice the fence",
              "stop them for the switch"));
    }
    if (config.flag("allow_msg_counter")
        && stream.origin().config().number("num_replicas") > 1
        && !migration.origin().serverInfo().has("natrium")) {
      out.accept(
          AT_RISK.of(
              name,
              "nats-server does not report increments in flight, and the fence waits one second for them",
              "run 'status' after the switch"));
    }
    if (!config.object("placement").members().isEmpty() && stream.copy().isEmpty()) {
      out.accept(
          NOTE.of(
              name,
              "the target needs servers for its placement "
                  + Json.text(config.object("placement").members()),
              "otherwise use --no-placement"));
    }
  }

  /** An interest stream drops what only a consumer that does not move is waiting for. */
  private void checkInterest(Candidate stream, ConsumerInfo consumer, Flow flow) {
    if (consumer.isDurable() || flow.feedsMoved(stream.ref(), consumer)) {
      return;
    }
    long waiting =
        consumer.json().number("num_pending") + consumer.json().number("num_ack_pending");
    Finding finding =
        consumer.config().flag("sourcing")
            ? NOTE.of(
                stream.name(),
                "the target holds messages for the stream "
                    + consumer.copyingStream()
                    + ", which does not move",
                "connect that to the target, or delete this consumer there")
            : AT_RISK.of(
                stream.name(),
                "it does not move, and the interest stream drops what only it waits for",
                "make it durable");
    out.accept(finding.consumer(consumer.name()).count(waiting > 0 ? waiting : Finding.UNKNOWN));
  }
}
