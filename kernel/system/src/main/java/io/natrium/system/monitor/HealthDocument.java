package io.natrium.system.monitor;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether the server and its parts work ({@code HEALTHZ}). Thread: any but a loop. */
public final class HealthDocument {

  private static final Logger LOG = LoggerFactory.getLogger(HealthDocument.class);
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int FAILED = 500;
  private static final int UNAVAILABLE = 503;

  /** A failing store also makes streams lose their leaders, and the first problem is the answer. */
  private static final Comparator<String> CAUSES_FIRST =
      (one, other) -> { // the factories of Comparator would add to the start time
        int causeFirst = Boolean.compare(isCause(other), isCause(one));
        return causeFirst != 0 ? causeFirst : one.compareTo(other);
      };

  private final BooleanSupplier ready;
  private final Map<String, HealthCheck> checks;
  private final OperatorHealth operators;
  private final Map<String, Instant> troubled = new ConcurrentHashMap<>();

  /** Makes the document; {@code checks} is a live view. */
  public HealthDocument(
      BooleanSupplier ready, Map<String, HealthCheck> checks, Descriptions parts) {
    this.ready = ready;
    this.checks = checks;
    operators = new OperatorHealth(parts);
  }

  public void write(MonitorRequest request, JsonOut out) {
    boolean details = request.flag("details");
    boolean stream = !request.text("stream").isEmpty();
    out.beginObject();
    if (stream && request.text("account").isEmpty()) {
      missing(out, details, "account", "stream");
    } else if (!stream && !request.text("consumer").isEmpty()) {
      missing(out, details, "stream", "consumer");
    } else if (!ready.getAsBoolean()) {
      String text = "server is not ready for connections";
      Problem problem = new Problem(text).remedy("it starts or is in lame duck mode; see the log");
      failed(out, details, FAILED, "error", Map.of("connection", problem), text);
    } else {
      Map<String, Problem> problems = problems(request);
      if (problems.isEmpty()) {
        out.name("status").value("ok");
        out.name("status_code").value(OK);
      } else {
        // A stream may only seem absent, because its server is behind or waits for a store.
        Map.Entry<String, Problem> first =
            problems.entrySet().stream()
                .filter(each -> each.getValue().absent().isEmpty())
                .findFirst()
                .orElse(problems.entrySet().iterator().next());
        Problem problem = first.getValue();
        boolean absent = !problem.absent().isEmpty();
        boolean namesItsPart = absent || first.getKey().equals(OperatorHealth.PART);
        String text = namesItsPart ? problem.text() : first.getKey() + ": " + problem.text();
        failed(out, details, absent ? NOT_FOUND : UNAVAILABLE, "unavailable", problems, text);
      }
    }
    out.endObject();
  }

  /** Since when a part has a problem, as far as anybody has asked. */
  private Instant troubledSince(String part) {
    return troubled.computeIfAbsent(part, first -> Instant.now());
  }

  /** The problems of parts by name; a check that fails is a problem. */
  private Map<String, Problem> problems(MonitorRequest request) {
    Map<String, Problem> problems = new TreeMap<>(CAUSES_FIRST);
    checks.forEach(
        (part, check) -> {
          try {
            check.problem(request).ifPresent(problem -> problems.put(part, problem));
          } catch (RuntimeException | Error fault) {
            LOG.error("The health of {} could not be checked", part, fault);
            problems.put(part, new Problem("the check failed: " + fault));
          }
        });
    operators.problem(request).ifPresent(problem -> problems.put(OperatorHealth.PART, problem));
    if (isAboutAll(request)) {
      troubled.keySet().retainAll(problems.keySet());
      problems.keySet().forEach(this::troubledSince);
    }
    return problems;
  }

  private static boolean isCause(String part) {
    return part.equals("disk") || part.equals("journal");
  }

  private static boolean isAboutAll(MonitorRequest request) {
    return request.options().entrySet().stream()
        .filter(
            option -> !option.getKey().equals("details") && !option.getKey().equals("consumers"))
        .allMatch(option -> option.getValue().equals(false) || option.getValue().equals(""));
  }

  private void missing(JsonOut out, boolean details, String what, String of) {
    String text = '"' + what + "\" must not be empty when checking " + of + " health";
    failed(out, details, BAD_REQUEST, "error", Map.of("bad_request", new Problem(text)), text);
  }

  private void failed(
      JsonOut out,
      boolean details,
      int code,
      String status,
      Map<String, Problem> problems,
      String text) {
    out.name("status").value(details ? "error" : status);
    out.name("status_code").value(code);
    if (!details) {
      out.name("error").value(text);
      return;
    }
    out.name("errors").beginArray();
    problems.forEach(
        (part, problem) -> {
          String type = problem.absent().keySet().stream().reduce(part, (place, of) -> of);
          out.beginObject().name("type").value(type(type));
          problem.absent().forEach((kind, name) -> out.name(kind).value(name));
          out.name("error").value(problem.text());
          if (code == UNAVAILABLE) {
            out.name("part").value(part);
            out.name("since").value(troubledSince(part).toString());
          }
          out.optional("remedy", problem.remedy()).endObject();
        });
    out.endArray();
  }

  /** Clients refuse a document with another type than those of nats-server. */
  private static String type(String part) {
    return switch (part) {
      case "bad_request", "jetstream", "account", "stream", "consumer" ->
          part.toUpperCase(Locale.ROOT);
      case "disk", "journal", "meta", "raft" -> "JETSTREAM";
      default -> part.startsWith("jetstream") ? "JETSTREAM" : "CONNECTION";
    };
  }
}
