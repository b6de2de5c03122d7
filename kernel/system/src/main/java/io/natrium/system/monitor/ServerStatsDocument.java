package io.natrium.system.monitor;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ServerView;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkRole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes {@code STATSZ}. The load is measured from one document to the next, over a second at
 * least. Thread: any but a loop.
 */
public final class ServerStatsDocument {

  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+(\\d+) kB$");
  private static final double PERCENT = 100;
  private static final long SHORTEST_NANOS = 1_000_000_000;

  private final AccountTable accounts;
  private final ConnectionTable connections;
  private final ServerView server;
  private final Descriptions parts;
  private final Instant started = Instant.now();
  private boolean measured;
  private long measuredAt;
  private long usedThen;
  private double load;

  public ServerStatsDocument(
      AccountTable accounts, ConnectionTable connections, ServerView server, Descriptions parts) {
    this.parts = parts;
    this.accounts = accounts;
    this.connections = connections;
    this.server = server;
  }

  Instant started() {
    return started;
  }

  /** Writes the field {@code statsz}. */
  public void write(JsonOut out) {
    int cores = Runtime.getRuntime().availableProcessors(); // reads files in a container
    TrafficSnapshot traffic = server.traffic();
    out.name("statsz").beginObject();
    out.name("start").value(ServerHeader.time(started));
    out.name("mem").value(memory());
    out.name("cores").value(cores);
    out.name("cpu").value(load());
    out.name("connections").value(connections.count());
    out.name("total_connections").value(connections.total());
    out.name("active_accounts").value(accounts.active());
    out.name("subscriptions").value(accounts.subscriptions());
    amounts(
        out,
        "sent",
        traffic.total(TrafficSnapshot::messagesOut),
        traffic.total(TrafficSnapshot::bytesOut));
    amounts(out, "sent_to_clients", traffic.messagesOut(), traffic.bytesOut());
    amounts(
        out,
        "received",
        traffic.total(TrafficSnapshot::messagesIn),
        traffic.total(TrafficSnapshot::bytesIn));
    amounts(out, "received_from_clients", traffic.messagesIn(), traffic.bytesIn());
    out.name("slow_consumers").value(slowConsumers());
    if (slowConsumers() > 0) {
      writeSlowConsumers(out);
    }
    if (staleConnections() > 0) {
      out.name("stale_connections").value(staleConnections());
      writeStaleConnections(out);
    }
    out.optional("stalled_clients", traffic.stalls());
    Map<String, String> described = parts.descriptions(Descriptions.STATISTICS);
    out.name("active_servers").raw(described.getOrDefault("active_servers", "1"));
    described.remove("active_servers");
    described.forEach((field, value) -> out.name(field).raw(value));
    out.name("gomaxprocs").value(cores);
    out.endObject();
  }

  /** Writes an object with numbers of messages and bytes. */
  public static void amounts(JsonOut out, String name, long messages, long bytes) {
    out.name(name).beginObject();
    out.name("msgs").value(messages);
    out.name("bytes").value(bytes);
    out.endObject();
  }

  long slowConsumers() {
    return connections.slowConsumers() + server.traffic().ofLinks(TrafficSnapshot::slowConsumers);
  }

  long staleConnections() {
    return connections.staleConnections()
        + server.traffic().ofLinks(TrafficSnapshot::staleConnections);
  }

  void writeSlowConsumers(JsonOut out) {
    byKind(
        out.name("slow_consumer_stats"),
        connections.slowConsumers(),
        TrafficSnapshot::slowConsumers);
  }

  void writeStaleConnections(JsonOut out) {
    byKind(
        out.name("stale_connection_stats"),
        connections.staleConnections(),
        TrafficSnapshot::staleConnections);
  }

  private void byKind(JsonOut out, long clients, ToLongFunction<TrafficSnapshot> count) {
    TrafficSnapshot traffic = server.traffic();
    out.beginObject().name("clients").value(clients);
    out.name("routes").value(traffic.over(LinkRole.ROUTE, count));
    out.name("gateways").value(traffic.over(LinkRole.GATEWAY, count));
    out.name("leafs").value(traffic.over(LinkRole.LEAF, count)).endObject();
  }

  /** Bytes of the process in memory; those of the heap where the system does not tell. */
  static long memory() {
    try {
      return resident(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
    } catch (IOException | RuntimeException unknown) {
      Runtime runtime = Runtime.getRuntime();
      return runtime.totalMemory() - runtime.freeMemory();
    }
  }

  /** The resident bytes in a process's status. Unlike statm, it does not count in pages. */
  static long resident(String status) throws IOException {
    Matcher line = RESIDENT.matcher(status);
    if (!line.find()) {
      throw new IOException("the status has no VmRSS");
    }
    return Long.parseLong(line.group(1)) << 10;
  }

  /** Percent of one processor. The first call only begins the measurement. */
  public synchronized double load() {
    long now = System.nanoTime();
    if (!measured) {
      measured = true;
      measuredAt = now;
      usedThen = used();
    } else if (now - measuredAt >= SHORTEST_NANOS) {
      long used = used();
      double percent = PERCENT * (used - usedThen) / (now - measuredAt);
      load = Math.max(0, Math.rint(percent * PERCENT) / PERCENT);
      measuredAt = now;
      usedThen = used;
    }
    return load;
  }

  private static long used() {
    return ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
  }
}
