package io.natrium.kernel.monitor;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.session.Connections;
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

/**
 * Writes {@code STATSZ}. The load is measured from one document to the next, over a second at
 * least. Thread: any but a loop.
 */
public final class ServerStatsDocument {

  private static final int PAGE = 4096;
  private static final double PERCENT = 100;
  private static final long SHORTEST_NANOS = 1_000_000_000;

  private final Accounts accounts;
  private final Connections connections;
  private final Traffic traffic;
  private final MonitorRegistry parts;
  private final Instant started = Instant.now();
  private long measuredAt = System.nanoTime();
  private long usedThen = used();
  private double load;

  public ServerStatsDocument(
      Accounts accounts, Connections connections, Traffic traffic, MonitorRegistry parts) {
    this.parts = parts;
    this.accounts = accounts;
    this.connections = connections;
    this.traffic = traffic;
  }

  Instant started() {
    return started;
  }

  /** Writes the field {@code statsz}. */
  public void write(JsonOut out) {
    int cores = Runtime.getRuntime().availableProcessors(); // reads files in a container
    out.name("statsz").beginObject();
    out.name("start").value(ServerHeader.time(started));
    out.name("mem").value(memory());
    out.name("cores").value(cores);
    out.name("cpu").value(load());
    out.name("connections").value(connections.count());
    out.name("total_connections").value(connections.total());
    out.name("active_accounts").value(active());
    out.name("subscriptions").value(accounts.subscriptions());
    amounts(out, "sent", traffic.total(Traffic::messagesOut), traffic.total(Traffic::bytesOut));
    amounts(out, "sent_to_clients", traffic.messagesOut(), traffic.bytesOut());
    amounts(out, "received", traffic.total(Traffic::messagesIn), traffic.total(Traffic::bytesIn));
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
    Map<String, String> described = parts.descriptions(MonitorRegistry.STATISTICS);
    out.name("active_servers").raw(described.getOrDefault("active_servers", "1"));
    described.remove("active_servers");
    described.forEach((field, value) -> out.name(field).raw(value));
    out.name("gomaxprocs").value(cores);
    out.endObject();
  }

  private long active() {
    return accounts.all().stream().filter(Account::isInUse).count();
  }

  /** Writes an object with numbers of messages and bytes. */
  public static void amounts(JsonOut out, String name, long messages, long bytes) {
    out.name(name).beginObject();
    out.name("msgs").value(messages);
    out.name("bytes").value(bytes);
    out.endObject();
  }

  long slowConsumers() {
    return connections.slowConsumers() + traffic.ofLinks(Traffic::slowConsumers);
  }

  long staleConnections() {
    return connections.staleConnections() + traffic.ofLinks(Traffic::staleConnections);
  }

  void writeSlowConsumers(JsonOut out) {
    byKind(out.name("slow_consumer_stats"), connections.slowConsumers(), Traffic::slowConsumers);
  }

  void writeStaleConnections(JsonOut out) {
    byKind(
        out.name("stale_connection_stats"),
        connections.staleConnections(),
        Traffic::staleConnections);
  }

  private void byKind(JsonOut out, long clients, ToLongFunction<Traffic> count) {
    out.beginObject().name("clients").value(clients);
    out.name("routes").value(traffic.over(LinkRole.ROUTE, count));
    out.name("gateways").value(traffic.over(LinkRole.GATEWAY, count));
    out.name("leafs").value(traffic.over(LinkRole.LEAF, count)).endObject();
  }

  /** Bytes of the process in memory; those of the heap where the system does not tell. */
  static long memory() {
    try {
      String[] pages =
          Files.readString(Path.of("/proc/self/statm"), StandardCharsets.US_ASCII).split(" ");
      return Long.parseLong(pages[1]) * PAGE;
    } catch (IOException | RuntimeException unknown) {
      Runtime runtime = Runtime.getRuntime();
      return runtime.totalMemory() - runtime.freeMemory();
    }
  }

  /** Percent of one processor. */
  synchronized double load() {
    long now = System.nanoTime();
    if (now - measuredAt >= SHORTEST_NANOS) {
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
