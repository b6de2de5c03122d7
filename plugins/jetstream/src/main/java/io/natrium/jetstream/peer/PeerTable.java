package io.natrium.jetstream.peer;

import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Figures that each server has about itself, and this server's copies of those of the others. A
 * server that is offline keeps its last rows. Owner: the control thread; any thread may read rows.
 */
@NullMarked
public final class PeerTable<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTable.class);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Turns keys or values into the members of a JSON object, and back. */
  public record Codec<T>(Function<T, Map<String, Object>> write, Function<JsonObject, T> read) {}

  private record Copy<K, V>(ChangeLog.Cursor cursor, Map<K, V> rows) {}

  private final String service;
  private final Peers peers;
  private final PeerCalls calls;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final Supplier<Map<K, V>> source;
  private final ChangeLog<K, V> log;
  private final Map<String, Copy<K, V>> copies = new ConcurrentHashMap<>();

  /**
   * Offers this server's rows under the name of a service.
   *
   * @param source gives a new map with the current rows
   */
  public PeerTable(
      String service,
      Peers peers,
      PeerCalls calls,
      Codec<K> keys,
      Codec<V> values,
      Supplier<Map<K, V>> source) {
    this.service = service;
    this.peers = peers;
    this.calls = calls;
    this.keys = keys;
    this.values = values;
    this.source = source;
    calls.serve(service, cursor -> CompletableFuture.completedStage(report(cursor(cursor))));
    log = new ChangeLog<>(peers.environment().ids());
  }

  /** The rows of a server at its last answer. */
  public Map<K, V> rows(String peer) {
    Copy<K, V> copy = copies.get(peer);
    return copy == null ? Map.of() : copy.rows();
  }

  /** Whether a server has ever answered. */
  public boolean knows(String peer) {
    return copies.containsKey(peer);
  }

  /** Fetches the changes of the chosen servers. One that does not answer in time keeps its rows. */
  public CompletionStage<Void> refresh(Predicate<String> isChosen) {
    Deadline deadline = peers.environment().deadline(PATIENCE);
    return CompletableFuture.allOf(
            peers.online().stream()
                .map(Peer::id)
                .filter(isChosen)
                .map(peer -> fetch(peer, deadline).toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .exceptionally(
            failure -> {
              LOG.debug("A server has not reported its {}: {}", service, failure.toString());
              return null;
            });
  }

  /** Forgets the servers that are offline and have left for good. */
  public void retain(Predicate<String> isMember) {
    copies.keySet().removeIf(peer -> !peers.isOnline(peer) && !isMember.test(peer));
  }

  private CompletionStage<Void> fetch(String peer, Deadline deadline) {
    if (peer.equals(peers.self())) {
      copies.put(peer, new Copy<>(ChangeLog.Cursor.START, source.get()));
      return CompletableFuture.completedStage(null);
    }
    Copy<K, V> known = copies.get(peer);
    return calls
        .call(
            peer,
            service,
            fields(known == null ? ChangeLog.Cursor.START : known.cursor()),
            deadline)
        .thenCompose(
            page -> {
              apply(peer, page);
              return page.flag("more") && !deadline.isOver()
                  ? fetch(peer, deadline)
                  : CompletableFuture.completedStage(null);
            });
  }

  private void apply(String peer, JsonObject page) {
    ChangeLog.Cursor next = cursor(page.object("next"));
    Copy<K, V> known = copies.get(peer);
    Map<K, V> rows =
        known != null && known.cursor().epoch().equals(next.epoch())
            ? known.rows()
            : new ConcurrentHashMap<>();
    for (JsonObject change : page.objects("changes")) {
      K key = keys.read().apply(change.object("key"));
      if (change.has("value")) {
        rows.put(key, values.read().apply(change.object("value")));
      } else {
        rows.remove(key);
      }
    }
    copies.put(peer, new Copy<>(next, rows));
  }

  private Map<String, Object> report(ChangeLog.Cursor cursor) {
    log.update(source.get());
    ChangeLog.Page<K, V> page = log.since(cursor);
    return Map.of(
        "changes",
        page.changes().stream().map(this::encode).toList(),
        "next",
        fields(page.next()),
        "more",
        page.hasMore());
  }

  private Map<String, Object> encode(ChangeLog.Change<K, V> change) {
    Map<String, Object> fields = new HashMap<>();
    fields.put("key", keys.write().apply(change.key()));
    change.value().ifPresent(value -> fields.put("value", values.write().apply(value)));
    return fields;
  }

  private static Map<String, Object> fields(ChangeLog.Cursor cursor) {
    return Map.of("epoch", cursor.epoch(), "version", cursor.version());
  }

  private static ChangeLog.Cursor cursor(JsonObject fields) {
    return new ChangeLog.Cursor(fields.text("epoch"), fields.number("version"));
  }
}
