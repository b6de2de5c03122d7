package io.natrium.tools.migrate.api;

import io.natrium.shared.jetstream.Leadership;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All streams of an account, or all consumers of a stream, at the price of one request for each
 * page. Immutable.
 *
 * @param found by name, as their leaders describe them
 * @param silent the names of those that exist, but for which no leader has answered
 */
public record Listing<T>(Map<String, T> found, Set<String> silent) {
  /** nats-server elects no other leader within four seconds of a heartbeat. */
  private static final Duration LEASE = Duration.ofSeconds(4);

  public static Listing<StreamInfo> ofStreams(JetStream side) {
    long askedAt = System.nanoTime();
    boolean mayBeStale = !side.isNatrium();
    Map<String, StreamInfo> found = new TreeMap<>();
    long total =
        side.<JsonObject>pages(
            "STREAM.LIST",
            page -> withMissing(page, "streams"),
            page ->
                page.stream()
                    .filter(each -> each.has("state") && !Leadership.isLeaderless(each))
                    .filter(each -> !mayBeStale || hasQuorum(each))
                    .map(each -> side.identify(new StreamInfo(each, askedAt)))
                    .forEach(each -> found.put(each.name(), each)));
    return of(found, total, side::streamNames);
  }

  public static Listing<ConsumerInfo> ofConsumers(JetStream side, StreamInfo stream) {
    Map<String, ConsumerInfo> found = new TreeMap<>();
    boolean isReplicated = stream.json().object("cluster").has("replicas");
    long total =
        stream.consumerCount() == 0
            ? 0
            : side.<JsonObject>pages(
                "CONSUMER.LIST." + stream.name(),
                page -> withMissing(page, "consumers"),
                page ->
                    page.stream()
                        .filter(each -> each.has("delivered") && !Leadership.isLeaderless(each))
                        .filter(each -> each.has("cluster") || !isReplicated)
                        .map(ConsumerInfo::new)
                        .forEach(each -> found.put(each.name(), each)));
    // nats-server leaves the consumers that do not answer out of its total.
    return of(
        found, Math.max(total, stream.consumerCount()), () -> side.consumerNames(stream.name()));
  }

  /** With an empty entry for each one that has not answered, since those count in the offsets. */
  private static List<JsonObject> withMissing(JsonObject page, String field) {
    return Stream.concat(
            page.objects(field).stream(), page.texts("missing").stream().map(any -> Json.EMPTY))
        .toList();
  }

  private static <T> Listing<T> of(Map<String, T> found, long total, Supplier<List<String>> names) {
    Set<String> silent = new TreeSet<>(found.size() == total ? List.of() : names.get());
    silent.removeAll(found.keySet());
    return new Listing<>(found, silent);
  }

  /** A leader of nats-server that is cut off goes on answering, with an outdated state. */
  private static boolean hasQuorum(JsonObject info) {
    List<JsonObject> others = info.object("cluster").objects("replicas");
    return others.stream()
            .filter(each -> !each.flag("offline") && each.number("active") < LEASE.toNanos())
            .count()
        >= (others.size() + 1) / 2;
  }

  public boolean has(String name) {
    return found.containsKey(name) || silent.contains(name);
  }
}
