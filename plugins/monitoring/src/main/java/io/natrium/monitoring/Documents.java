package io.natrium.monitoring;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The documents of the registry as pages: each at its name in lower case. Thread: one of the plugin
 * for health, others for the rest; {@link #describe} any.
 */
final class Documents {

  private static final String HEALTH = "healthz";
  private static final String READINESS = "readyz";

  static final Answer NOTHING_THERE = Answer.text(404, "404 page not found\n");

  private static final Logger LOG = LoggerFactory.getLogger(Documents.class);
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;

  private static final long WAIT_NANOS = 5_000_000;
  private static final long LONGEST_WAIT_NANOS = 3_000_000_000L;

  private static final Pattern HEALTH_STATUS = Pattern.compile(",\"status_code\":(\\d{3})");

  /** Characters of one document. */
  private final int maxLength;

  private final Monitoring documents;
  private final Map<String, AtomicLong> requests = new ConcurrentSkipListMap<>();

  private volatile boolean started;
  private String lastTrouble = ""; // the thread for health

  Documents(Monitoring documents, int maxLength) {
    this.maxLength = maxLength;
    this.documents = documents;
  }

  /** Writes how often each page was asked for. */
  void describe(JsonOut out) {
    out.beginObject();
    requests.forEach((path, count) -> out.name(path).value(count.get()));
    out.endObject();
  }

  void count(String path) {
    requests.computeIfAbsent(path, unseen -> new AtomicLong()).incrementAndGet();
  }

  /**
   * Holds the first requests back until clients can connect, because scripts take any answer as the
   * sign for that. A start that takes longer can be watched.
   */
  private void awaitStart() {
    long began = System.nanoTime();
    while (!started) {
      started =
          !write("HEALTHZ", MonitorRequest.EMPTY).contains("\"status_code\":500")
              || System.nanoTime() - began > LONGEST_WAIT_NANOS;
      if (!started) {
        LockSupport.parkNanos(WAIT_NANOS);
      }
    }
  }

  /** The text of a document, empty if there is none of that name. */
  String write(String name, MonitorRequest request) {
    JsonOut out = new JsonOut(maxLength);
    documents.byName(name).ifPresent(document -> document.answer(request, out));
    return out.isEmpty() ? "" : out.text();
  }

  /** The metrics that the owners of documents add. */
  List<Metric> metrics() {
    return documents.endpoints().stream().flatMap(owner -> owner.metrics().stream()).toList();
  }

  /** Answers a request for a page below the root. */
  Answer answer(String path, Request request) {
    awaitStart();
    String name =
        switch (path) {
          case "subscriptionsz" -> "subsz";
          case "debug/vars" -> "expvarz";
          case READINESS -> HEALTH;
          default -> path;
        };
    if (name.equals("stacksz")) {
      count("/stacksz");
      return Answer.document(OK, RuntimeDocument.stacks());
    }
    Optional<MonitorEndpoint> document =
        name.equals(name.toLowerCase(Locale.ROOT))
            ? documents.byName(name.toUpperCase(Locale.ROOT))
            : Optional.empty();
    if (document.isEmpty()) {
      return NOTHING_THERE;
    }
    count('/' + name);
    try {
      JsonOut out = new JsonOut(maxLength);
      MonitorRequest wanted = Parameters.read(name, request.query());
      document.get().answer(path.equals(READINESS) ? wanted.with("details", true) : wanted, out);
      return out.isEmpty()
          ? Answer.text(BAD_REQUEST, "filtered response")
          : answer(name, out.text());
    } catch (JsonException | BadMonitorRequest refused) {
      return Answer.text(BAD_REQUEST, refused.getMessage());
    }
  }

  private Answer answer(String name, String json) {
    if (name.equals(HEALTH)) {
      return health(json);
    }
    if (name.equals("raftz") && json.equals("{}")) {
      return Answer.text(NOT_FOUND, "No Raft nodes registered");
    }
    return Answer.document(OK, Indentation.of(json));
  }

  /** Over HTTP the status is that of the answer and does not stand in the document. */
  private Answer health(String json) {
    Matcher status = HEALTH_STATUS.matcher(json);
    int code = status.find() ? Integer.parseInt(status.group(1)) : OK;
    String shown = status.replaceFirst("");
    if (code != OK && !shown.equals(lastTrouble)) { // once, however often it is asked for
      LOG.warn("Healthcheck failed: {}", shown);
    }
    lastTrouble = code == OK ? "" : shown;
    return Answer.document(code, shown);
  }

  static boolean isHealth(String path) {
    return path.equals(HEALTH) || path.equals(READINESS);
  }

  /** Tells those who may not read whether the server works, and not why. */
  Answer healthAlone(String path, Request request) {
    Answer whole = answer(path, request);
    String status = whole.status() == OK ? "ok" : "unavailable";
    return Answer.document(whole.status(), "{\"status\":\"" + status + "\"}");
  }
}
