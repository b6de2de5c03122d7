package io.natrium.opentelemetry;

import io.natrium.shared.http.Exchange;
import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.time.Backoff;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues traces and sends their spans in batches. Publishers never wait for the collector: while
 * the queue is full, messages are not traced. Thread: any; batches are owned by the export thread.
 */
final class Exporter implements TraceObserver {

  private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);
  private static final long MOST_QUEUED_BYTES = 8 << 20;
  private static final int BATCH_SPANS = 512;
  private static final long TICK_MILLIS = 200;
  private static final long FLUSH_MILLIS = 3000;
  private static final long FIRST_BACKOFF_MILLIS = 1000;
  private static final long MAX_BACKOFF_MILLIS = 8000;

  private final ServerIdentity server;
  private final ScheduledExecutorService thread;
  private final ScheduledExecutorService timeouts;
  private final TraceQueue traces;
  private final LongAdder exportedSpans = new LongAdder();
  private final LongAdder rejectedSpans = new LongAdder();
  private final LongAdder droppedTraces = new LongAdder();
  private final LongAdder failedRequests = new LongAdder();
  private final List<Span> batch = new ArrayList<>();
  private volatile Collector collector = Collector.off();
  private volatile Runnable abortRequest = () -> {};

  /** The last request timed out, or its answer asked for a pause. */
  private boolean unavailable;

  private boolean rejecting;
  private boolean isFailing;
  private int retryableFailures;
  private long resumeAt = System.nanoTime();
  private int retries;

  Exporter(
      ServerIdentity server,
      MemoryBudget memory,
      ScheduledExecutorService thread,
      ScheduledExecutorService timeouts) {
    this.server = server;
    long most = Math.min(MOST_QUEUED_BYTES, memory.total() / 16);
    traces = new TraceQueue(memory.meter("opentelemetry_traces", HeapMeter.Kind.TRANSIENT, most));
    this.thread = thread;
    this.timeouts = timeouts;
    thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  void sendTo(Collector next) {
    Collector former = collector;
    collector = next;
    boolean isSameRoute =
        next.options().endpoint().equals(former.options().endpoint())
            && next.options().proxy().equals(former.options().proxy());
    if (next.options().isOn() && !isSameRoute) {
      thread.execute(() -> resumeAt = System.nanoTime());
    }
  }

  /** Sends no further request, and gives up the one in flight. */
  void stop() {
    sendTo(Collector.off());
    timeouts.execute(abortRequest);
  }

  @Override
  public boolean samples(String account, String traceparent) {
    ExportOptions options = collector.options();
    return options.covers(account)
        && TraceParent.parse(traceparent)
            .filter(parent -> parent.isSampled(options.sampling()))
            .isPresent()
        && counted(traces.hasRoom(account));
  }

  @Override
  public void onTrace(byte[] document) {
    counted(traces.offer(document));
  }

  private boolean counted(boolean room) {
    if (!room) {
      droppedTraces.increment();
    }
    return room;
  }

  /** Tries once to send all that is queued. A collector that hangs must not hold up a shutdown. */
  CompletionStage<Void> flush() {
    CompletableFuture<Void> flushed =
        CompletableFuture.runAsync(
            () -> {
              if (!unavailable) {
                export();
              }
            },
            thread);
    CompletableFuture<Void> inTime = flushed.copy();
    timeouts.schedule(() -> inTime.complete(null), FLUSH_MILLIS, TimeUnit.MILLISECONDS);
    return inTime;
  }

  private void tick() {
    if (System.nanoTime() - resumeAt >= 0) {
      export();
    }
  }

  /** Sends batches until one is not full, or fails. */
  private void export() {
    boolean more = true;
    for (Collector to = collector; more && to.options().isOn(); to = collector) {
      boolean isRetry = !batch.isEmpty(); // newer spans do not join it, to be dropped with it
      if (!isRetry) {
        fill(to.options());
      }
      boolean othersWait = isRetry || batch.size() >= BATCH_SPANS;
      more = !batch.isEmpty() && send(to) && othersWait;
    }
  }

  private void fill(ExportOptions options) {
    while (batch.size() < BATCH_SPANS) {
      Optional<byte[]> document = traces.poll();
      if (document.isEmpty()) {
        return;
      }
      try {
        TraceSpans trace = new TraceSpans(document.get());
        if (options.covers(trace.account())) {
          batch.addAll(trace.spans());
        }
      } catch (JsonException e) { // a header beyond the limits of the parser
        droppedTraces.increment();
        LOG.debug("OpenTelemetry: a trace cannot be read", e);
      }
    }
  }

  private boolean send(Collector to) {
    ExportResponse response;
    long began = System.nanoTime();
    Exchange exchange = null;
    try {
      exchange = to.prepare(request(to.options()));
      response = post(exchange, to.options().timeout());
    } catch (IOException | RuntimeException e) { // the timer would end with the exception
      unavailable =
          e instanceof SocketTimeoutException
              || System.nanoTime() - began >= to.options().timeout().toNanos();
      String reason = unavailable ? "no answer in time" : e.toString();
      failed(to, exchange == null ? reason : reason + exchange.proxyNote(), true, Duration.ZERO);
      return false;
    }
    unavailable = response.isRetryable() && !response.retryAfter().isZero();
    if (response.isAccepted()) {
      accepted(to, response);
    } else {
      String detail = response.message().isEmpty() ? "" : " " + Quoted.of(response.message());
      failed(
          to,
          "HTTP status " + response.status() + detail + exchange.proxyNote(),
          response.isRetryable(),
          response.retryAfter());
    }
    return response.isAccepted();
  }

  /** The socket's timeout covers neither a blocked write nor an answer that trickles in. */
  private ExportResponse post(Exchange exchange, Duration limit) throws IOException {
    abortRequest = exchange::abort;
    Future<?> timeout = timeouts.schedule(abortRequest, limit.toNanos(), TimeUnit.NANOSECONDS);
    try {
      return Collector.post(exchange);
    } finally {
      timeout.cancel(false);
      abortRequest = () -> {};
    }
  }

  private void accepted(Collector to, ExportResponse response) {
    long rejected = Math.min(batch.size(), response.rejectedSpans());
    boolean partial = rejected > 0 || !response.message().isEmpty();
    if (partial && !rejecting) {
      LOG.warn(
          "OpenTelemetry: {} rejected {} of {} spans: {}",
          to.options().endpoint(),
          rejected,
          batch.size(),
          Quoted.of(response.message()));
    }
    rejecting = partial;
    endBatch(rejected);
    if (isFailing) {
      isFailing = false;
      retryableFailures = 0;
      LOG.info("OpenTelemetry: {} takes spans again", to.options().endpoint());
    }
  }

  private void failed(Collector to, String reason, boolean retryable, Duration retryAfter) {
    failedRequests.increment();
    if (!isFailing) {
      isFailing = true;
      LOG.warn("OpenTelemetry: {} takes no spans: {}", to.options().endpoint(), reason);
    }
    int maxRetries = to.options().maxRetries();
    if (retryable && (maxRetries < 0 || retries < maxRetries)) {
      retries++;
    } else {
      endBatch(batch.size());
    }
    // A collector that refuses one batch may take the next, so that pause does not grow.
    retryableFailures = retryable ? retryableFailures + 1 : 0;
    long delay =
        retryable
            ? Backoff.delay(FIRST_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS, retryableFailures)
            : TICK_MILLIS;
    // With jitter, so that the servers of a cluster do not come back together.
    long pause = retryAfter.toMillis() + Backoff.jitter(delay, ThreadLocalRandom.current());
    resumeAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
  }

  private void endBatch(long rejected) {
    rejectedSpans.add(rejected);
    exportedSpans.add(batch.size() - rejected);
    batch.clear();
    retries = 0;
  }

  private byte[] request(ExportOptions options) {
    Map<String, String> resource = new TreeMap<>(options.resource());
    resource.putIfAbsent("service.name", "natrium");
    resource.putIfAbsent("service.instance.id", server.name());
    resource.putIfAbsent("service.version", server.build());
    JsonOut out = new JsonOut().beginObject().name("resourceSpans").beginArray().beginObject();
    Span.writeAttributes(resource, out.name("resource").beginObject());
    out.endObject().name("scopeSpans").beginArray().beginObject();
    out.name("scope").beginObject().name("name").value("io.natrium.opentelemetry").endObject();
    out.name("spans").beginArray();
    batch.forEach(span -> span.write(out));
    return out.endArray().endObject().endArray().endObject().endArray().endObject().bytes();
  }

  void describe(JsonOut out) {
    out.beginObject().name("exported_spans").value(exportedSpans.sum());
    out.name("rejected_spans").value(rejectedSpans.sum());
    out.name("dropped_traces").value(droppedTraces.sum());
    out.name("failed_requests").value(failedRequests.sum());
    out.name("queued_bytes").value(traces.bytes()).endObject();
  }
}
