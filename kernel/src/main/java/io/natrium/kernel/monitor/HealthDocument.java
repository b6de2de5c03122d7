package io.natrium.kernel.monitor;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Whether the server and its parts work ({@code HEALTHZ}). Thread: any but a loop. */
public record HealthDocument(BooleanSupplier ready, MonitorRegistry parts) {

  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int FAILED = 500;
  private static final int UNAVAILABLE = 503;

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
      Map<String, Problem> problems = parts.problems(request);
      if (problems.isEmpty()) {
        out.name("status").value("ok");
        out.name("status_code").value(OK);
      } else {
        Map.Entry<String, Problem> first = problems.entrySet().iterator().next();
        Problem problem = first.getValue();
        boolean absent = !problem.absent().isEmpty();
        String text = absent ? problem.text() : first.getKey() + ": " + problem.text();
        failed(out, details, absent ? NOT_FOUND : UNAVAILABLE, "unavailable", problems, text);
      }
    }
    out.endObject();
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
            out.name("since").value(parts.troubledSince(part).toString());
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
