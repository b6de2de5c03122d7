package io.natrium.tools.migrate.check;

import static io.natrium.tools.migrate.finding.Finding.Kind.AT_RISK;
import static io.natrium.tools.migrate.finding.Finding.Kind.MISSED;
import static io.natrium.tools.migrate.finding.Finding.Kind.NOTE;
import static io.natrium.tools.migrate.finding.Finding.Kind.REPEATED;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Reply;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.cutover.Fence;
import io.natrium.tools.migrate.finding.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks the servers, the user and the other clients of an account. Owner: the main thread. */
record AccountCheck(Migration migration, Consumer<Finding> out) {
  private static final String CONNECTIONS = "$SYS.REQ.ACCOUNT.PING.CONNZ";
  private static final Duration CONNECTIONS_TIME = Duration.ofMillis(300);
  private static final int MAX_SERVERS = 64;

  void run(Inventory account) {
    checkServers();
    if (!new Fence(migration).mayProbe()) {
      out.accept(
          AT_RISK.of(
              "permissions",
              "a switch cannot ask for publishes that are delayed in replication",
              "let the user at the origin publish to _NATRIUM.>"));
    }
    // NACK need not stay connected, and an application can do the same under any name.
    out.accept(
        NOTE.of(
            "controllers",
            findController().orElse("NACK, or whatever else updates a stream,")
                + " lifts the fence",
            "stop it before the switch"));
    account.mqtt().forEach(name -> migration.origin().findStream(name).ifPresent(this::checkMqtt));
    List<String> forgetful =
        account.candidates().stream()
            .filter(each -> mayForgetIds(each.origin()))
            .map(Candidate::name)
            .toList();
    if (!forgetful.isEmpty()) {
      out.accept(
          REPEATED.of(
              String.join(", ", forgetful),
              "the IDs of removed messages do not move",
              "let publishers finish their retries"));
    }
  }

  private static boolean mayForgetIds(StreamInfo stream) {
    JsonObject config = stream.config();
    boolean removes = !stream.hasRetention("limits") || stream.messages() < stream.last();
    return removes
        && stream.last() > 0
        && config.has("subjects")
        && !stream.isBucket()
        && Instant.parse(stream.json().object("state").text("last_ts"))
            .plusNanos(config.number("duplicate_window"))
            .isAfter(Instant.parse(stream.json().text("ts")));
  }

  private void checkServers() {
    JsonObject origin = migration.origin().serverInfo();
    JsonObject target = migration.target().serverInfo();
    if (origin.text("version").matches("([01]|2\\.(\\d|10))\\..*")) {
      throw new MigrationException(
          "the origin is nats-server "
              + origin.text("version")
              + "; 2.11 or later is needed to pause consumers");
    }
    if (origin.number("max_payload") > target.number("max_payload")) {
      out.accept(
          NOTE.of(
              "max_payload",
              "it is %d at the origin and %d at the target, so clients could not publish such messages there"
                  .formatted(origin.number("max_payload"), target.number("max_payload")),
              "raise it"));
    }
  }

  /** Each server answers for its own connections. */
  private Optional<String> findController() {
    int servers = migration.origin().serverInfo().has("cluster") ? MAX_SERVERS : 1;
    try (Inbox inbox = migration.origin().client().inbox()) {
      inbox.send(CONNECTIONS, 0, "");
      for (int i = 0; i < servers; i++) {
        JsonObject answer =
            migration
                .origin()
                .answer(
                    CONNECTIONS,
                    inbox.take(CONNECTIONS_TIME.multipliedBy(i == 0 ? 10 : 1), Reply::isOfSystem));
        for (JsonObject each : answer.object("data").objects("connections")) {
          if (each.text("name").startsWith("jetstream-controller")) {
            return Optional.of("NACK is connected from " + each.text("ip") + ", and");
          }
        }
      }
      return Optional.empty();
    } catch (UnavailableException | RejectedException | JsonException noMoreAnswers) {
      return Optional.empty();
    }
  }

  private void checkMqtt(StreamInfo stream) {
    if (stream.messages() > 0) {
      String cause = "MQTT sessions and retained messages are not carried over";
      out.accept(
          stream.name().matches(".*_(msgs|rmsgs|qos2in)")
              ? MISSED
                  .of(stream.name(), cause, "use 'natrium import-store'")
                  .count(stream.messages())
              : NOTE.of(stream.name(), cause, "clients must subscribe again"));
    }
  }
}
