package io.natrium.opentelemetry;

import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.ServerIdentity;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
  private static final int LONGEST_BACKOFF_TICKS = 32;

  /** The answers after which OTLP lets a client send the same request again. */
  private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

  private final ServerIdentity server;
  private final ScheduledExecutorService thread;
  private final Queue<byte[]> traces = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final LongAdder exportedSpans = new LongAdder();
  private final LongAdder rejectedSpans = new LongAdder();
  private final LongAdder droppedTraces = new LongAdder();
  private final LongAdder failedRequests = new LongAdder();
  private final List<Span> batch = new ArrayList<>();
  private volatile Collector collector = new Collector(ExportOptions.OFF, Optional.empty());
  private boolean silent;
  private int backoffTicks;
  private int ticksToSkip;

  Exporter(ServerIdentity server, ScheduledExecutorService thread) {
    this.server = server;
    this.thread = thread;
    thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  void sendTo(Collector next) {
    collector = next;
  }

  /** Sends no further request. */
  void stop() {
    sendTo(new Collector(ExportOptions.OFF, Optional.empty()));
  }

  @Override
  public boolean samples(String account, String traceparent) {
    ExportOptions options = collector.options();
    return options.covers(account)
        && TraceParent.parse(traceparent)
            .filter(parent -> parent.isSampled(options.sampling()))
            .isPresent()
        && hasRoom();
  }

  @Override
  public void onTrace(byte[] document) {
    if (hasRoom()) {
      queuedBytes.addAndGet(document.length);
      traces.add(document);
    }
  }

  private boolean hasRoom() {
    boolean room = queuedBytes.get() < MOST_QUEUED_BYTES;
    if (!room) {
      droppedTraces.increment();
    }
    return room;
  }

  /** Tries once to send all that is queued. A collector that hangs must not hold up a shutdown. */
  CompletionStage<Void> flush() {
    return CompletableFuture.runAsync(
        () -> {
          if (!silent) {
            export();
          }
        },
        thread);
  }

  private void tick() {
    if (ticksToSkip > 0) {
      ticksToSkip--;
    } else {
      export();
    }
  }

  /** Sends batches until one is not full, or fails. */
  private void export() {
    boolean more = true;
    for (Collector to = collector; more && to.options().isOn(); to = collector) {
      fill(to.options());
      boolean full = batch.size() >= BATCH_SPANS;
      more = !batch.isEmpty() && send(to) && full;
    }
  }

  private void fill(ExportOptions options) {
    while (batch.size() < BATCH_SPANS && !traces.isEmpty()) {
      byte[] document = traces.remove();
      queuedBytes.addAndGet(-document.length);
      try {
        TraceSpans trace = new TraceSpans(document);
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
    int status;
    try {
      status = to.post(request(to.options()));
    } catch (IOException | RuntimeException e) { // the timer would end with the exception
      silent = e instanceof SocketTimeoutException;
      backOff(to, e.toString());
      return false;
    }
    silent = false;
    boolean accepted = status / 100 == 2;
    if (!RETRYABLE.contains(status)) {
      (accepted ? exportedSpans : rejectedSpans).add(batch.size());
      batch.clear();
    }
    if (!accepted) {
      backOff(to, "HTTP status " + status);
    } else if (backoffTicks > 0) {
      backoffTicks = 0;
      LOG.info("OpenTelemetry: {} takes spans again", to.options().endpoint());
    }
    return accepted;
  }

  private void backOff(Collector to, String reason) {
    failedRequests.increment();
    if (backoffTicks == 0) {
      LOG.warn("OpenTelemetry: {} takes no spans: {}", to.options().endpoint(), reason);
    }
    ticksToSkip = backoffTicks;
    backoffTicks = Math.min(LONGEST_BACKOFF_TICKS, 2 * backoffTicks + 1);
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
    out.name("queued_bytes").value(queuedBytes.get()).endObject();
  }
}
