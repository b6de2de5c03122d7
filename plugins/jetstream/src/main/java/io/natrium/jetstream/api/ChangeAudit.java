package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditEvent.Outcome;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Names the client of each change: in the log if the change destroys something, and to the audit
 * observers in any case. An endpoint counts as a change unless it is known to read. Neither gets a
 * subject filter or an error's description, which may quote data. Thread: any.
 *
 * @param observers empty to report and log nothing
 */
@NullMarked
record ChangeAudit(Optional<Audit> observers) {

  private static final Logger LOG = LoggerFactory.getLogger(ChangeAudit.class);

  /** The log does not limit the rate of this logger. */
  private static final Logger UNLIMITED = LoggerFactory.getLogger("natrium.jetstream");

  private static final Set<String> READS =
      Set.of(
          "STREAM.MSG.GET",
          "STREAM.SNAPSHOT",
          ErasureEndpoints.PREPARE,
          "BALANCE.PLAN",
          "STANDBY.CHECK",
          "STANDBY.CHECKSUMS");

  /** One format for each endpoint, because the log limits the rate of each format by itself. */
  private static final Map<String, String> LINES =
      Map.of(
          "STREAM.DELETE",
          "Stream {} {}deleted by {}",
          "STREAM.PURGE",
          "Stream {} {}purged by {}",
          "STREAM.MSG.DELETE",
          "A message of stream {} {}deleted by {}",
          "STREAM.RESTORE",
          "A restore of stream {} {}begun by {}",
          "CONSUMER.DELETE",
          "Consumer {} {}deleted by {}",
          "CONSUMER.RESET",
          "Consumer {} {}reset by {}",
          "ACCOUNT.PURGE",
          "Account {} {}purged by {}",
          "ORPHAN.DELETE",
          "An orphan of account {} {}deleted by {}",
          "STANDBY.PRUNE",
          "The copy {} {}pruned by {}",
          "STANDBY.ERASE",
          "An erasure in the copy {} {}requested by {}");

  private static final int MAX_NAME = 255;

  void answered(String account, ApiRequest request, Endpoints.Match found, Reply reply) {
    Endpoint endpoint = found.endpoint();
    if (observers.isEmpty()
        || endpoint.lane() == Endpoint.Lane.INFO
        || READS.contains(endpoint.path())) {
      return;
    }
    boolean isObserved = observers.get().isObserved();
    String line = LINES.get(endpoint.path());
    boolean isLogged = line != null && (!reply.extras().isRoutine() || LOG.isDebugEnabled());
    if (!isLogged && !isObserved) {
      return;
    }
    Actor actor = request.actor();
    if (actor.equals(Actor.SERVER) && isOfMqtt(found.names())) {
      return; // bookkeeping for each message and session
    }
    JsonObject response = read(reply.response());
    Map<String, String> details = details(request, found, response);
    Outcome outcome = outcome(response.object("error"));
    if (isLogged && (outcome == Outcome.OK || outcome == Outcome.UNKNOWN)) {
      (outcome == Outcome.OK && !isFrequent(endpoint, request) ? UNLIMITED : LOG)
          .atLevel(reply.extras().isRoutine() ? Level.DEBUG : Level.INFO)
          .log(
              line,
              label(account, endpoint, details),
              outcome == Outcome.OK ? "was " : "may have been ",
              describe(actor) + extent(details));
    }
    if (isObserved) {
      String action = endpoint.path().replace(".DURABLE", "").toLowerCase(Locale.ROOT);
      report(action, outcome, actor, account, details);
    }
  }

  /** A restore ends long after its request was answered, at the server that has the stream. */
  void restoreEnded(ApiCall call, boolean isRestored) {
    if (observers.isEmpty()) {
      return;
    }
    Actor actor = call.request().actor();
    String account = call.account().name();
    if (isRestored) {
      UNLIMITED.info(
          "Stream '{} > {}' was restored by {}", account, call.stream(), describe(actor));
    }
    Outcome outcome = isRestored ? Outcome.OK : Outcome.FAILED;
    report("stream.restore.end", outcome, actor, account, Map.of("stream", call.stream()));
  }

  private void report(
      String action, Outcome outcome, Actor actor, String account, Map<String, String> details) {
    observers
        .orElseThrow()
        .report(new AuditEvent(AuditEvent.Kind.CHANGE, action, outcome, actor, account, details));
  }

  /** Clients delete single messages, and purge the subjects of objects and keys, in bulk. */
  private static boolean isFrequent(Endpoint endpoint, ApiRequest request) {
    return switch (endpoint.path()) {
      case "STREAM.MSG.DELETE", "STANDBY.PRUNE" -> true;
      case "STREAM.PURGE" ->
          read(request.body()).members().get("filter") instanceof String filter
              && Subjects.isValidLiteral(filter);
      default -> false;
    };
  }

  private static boolean isOfMqtt(List<String> names) {
    return !names.isEmpty() && names.getFirst().startsWith("$MQTT_");
  }

  private static Map<String, String> details(
      ApiRequest request, Endpoints.Match found, JsonObject response) {
    String path = found.endpoint().path();
    List<String> names = found.names().stream().map(ChangeAudit::shortened).toList();
    Map<String, String> details = new HashMap<>();
    if (path.startsWith("STREAM.") || path.startsWith("CONSUMER.") || path.startsWith("STANDBY.")) {
      details.put("stream", names.isEmpty() ? "" : names.getFirst());
    } else {
      details.put("target", String.join(".", names));
    }
    if (path.startsWith("CONSUMER.")) { // the server names a consumer whose subject does not
      details.put("consumer", names.size() > 1 ? names.get(1) : response.text("name"));
    }
    if (response.has("error")) {
      details.put("error", errorName(response.object("error").number("err_code")));
    } else if (path.equals("STREAM.PURGE")) {
      details.put("purged", Long.toString(response.number("purged")));
      details.put("erasure", response.text("erasure_id"));
    } else if (path.equals("STREAM.MSG.DELETE")
        && read(request.body()).members().get("seq") instanceof Number sequence) {
      details.put("sequence", sequence.toString());
    }
    details.values().removeIf(String::isEmpty);
    return details;
  }

  private static Outcome outcome(JsonObject error) {
    if (error.members().isEmpty()) {
      return Outcome.OK;
    }
    long number = error.number("err_code");
    if (number == ErrorCode.CLUSTER_NOT_AVAILABLE.number()) {
      return Outcome.UNKNOWN;
    }
    return number == ErrorCode.READ_NOT_PERMITTED.number() ? Outcome.REFUSED : Outcome.FAILED;
  }

  private static String errorName(long number) {
    return Arrays.stream(ErrorCode.values())
        .filter(code -> code.number() == number)
        .findFirst()
        .map(code -> code.name().toLowerCase(Locale.ROOT) + " (" + number + ')')
        .orElse(Long.toString(number));
  }

  private static JsonObject read(String json) {
    try {
      return JsonObject.read(json);
    } catch (JsonException invalid) {
      return new JsonObject(Map.of());
    }
  }

  /** Such as {@code 'APP > ORDERS > billing'}. */
  private static String label(String account, Endpoint endpoint, Map<String, String> details) {
    StringBuilder label = new StringBuilder(endpoint.path().startsWith("ACCOUNT.") ? "" : account);
    for (String part : List.of("target", "stream", "consumer")) {
      if (details.containsKey(part)) {
        label.append(label.isEmpty() ? "" : " > ").append(details.get(part));
      }
    }
    byte[] bytes = label.toString().getBytes(UTF_8);
    return '\'' + Quoted.escaped(bytes, 0, bytes.length) + '\'';
  }

  private static String extent(Map<String, String> details) {
    if (details.containsKey("purged")) {
      String erasure = details.containsKey("erasure") ? ", erasure " + details.get("erasure") : "";
      return ": " + details.get("purged") + " messages" + erasure;
    }
    return details.containsKey("sequence") ? ": sequence " + details.get("sequence") : "";
  }

  private static String describe(Actor actor) {
    if (actor.equals(Actor.SERVER)) {
      return "the server";
    }
    return (actor.user().isEmpty() ? "a client" : "user " + Quoted.of(actor.user()))
        + " of account "
        + Quoted.of(actor.account())
        + (actor.host().isEmpty() ? "" : " at " + Quoted.of(actor.host()))
        + (actor.protocol().isEmpty() ? "" : " over " + actor.protocol());
  }

  private static String shortened(String name) {
    return name.length() > MAX_NAME ? name.substring(0, MAX_NAME) : name;
  }
}
