package io.natrium.monitoring;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last hour of this server ({@code HISTORYZ}): samples of {@code VARZ}, and the servers that it
 * has had a route to. Takes about 40 KB. Thread: any but a loop.
 */
final class History implements MonitorEndpoint {

  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(History.class);
  private static final Duration KEPT = Duration.ofHours(1);
  private static final long MAX_SAMPLES = KEPT.dividedBy(INTERVAL) + 1;
  private static final int MAX_SERVERS = 256;

  private static final List<String> FIELDS =
      List.of(
          "in_msgs", "out_msgs", "in_bytes", "out_bytes", "connections", "subscriptions", "mem");

  private record Sample(long millis, long[] values, double cpu) {}

  /** A server without a name has its id as one, and comes back from a restart with another. */
  private record Peer(String ip, boolean isNamed, long seenMillis, boolean isConnected) {}

  private final Function<String, String> documents;
  private final InstantSource clock;
  private final Deque<Sample> samples = new ArrayDeque<>(); // guarded by this
  private final Map<String, Peer> peers = new LinkedHashMap<>(); // guarded by this

  /** Makes an empty history; {@code documents} writes the document of a name. */
  History(Function<String, String> documents, InstantSource clock) {
    this.documents = documents;
    this.clock = clock;
  }

  @Override
  public String name() {
    return "HISTORYZ";
  }

  /** Adds a sample. Does not throw, which would end its timer. */
  void sample() {
    try {
      JsonObject varz = JsonObject.read(documents.apply("VARZ"));
      double cpu = varz.members().get("cpu") instanceof Number load ? load.doubleValue() : 0;
      add(new Sample(clock.millis(), FIELDS.stream().mapToLong(varz::number).toArray(), cpu));
      noteRoutes();
    } catch (RuntimeException failure) {
      LOG.warn("The history of the dashboard misses a sample: {}", failure.toString());
    }
  }

  private synchronized void add(Sample sample) {
    samples.addLast(sample);
    if (samples.size() > MAX_SAMPLES) {
      samples.removeFirst();
    }
  }

  private void noteRoutes() {
    String routez = documents.apply("ROUTEZ");
    note(routez.isEmpty() ? List.of() : JsonObject.read(routez).objects("routes"), clock.millis());
  }

  private synchronized void note(List<JsonObject> routes, long now) {
    peers.replaceAll((name, was) -> new Peer(was.ip(), was.isNamed(), was.seenMillis(), false));
    peers.values().removeIf(peer -> now - peer.seenMillis() > KEPT.toMillis());
    Map<String, Peer> added = new LinkedHashMap<>();
    for (JsonObject route : routes) {
      String id = route.text("remote_id");
      String name = route.text("remote_name", id);
      Peer peer = new Peer(route.text("ip"), !name.equals(id), now, true);
      if (!name.isEmpty() && peers.replace(name, peer) == null) {
        added.put(name, peer);
      }
    }
    added.forEach(this::addPeer);
  }

  private void addPeer(String name, Peer peer) {
    if (!peer.isNamed()) {
      peers.entrySet().stream()
          .filter(old -> !old.getValue().isConnected() && !old.getValue().isNamed())
          .filter(old -> old.getValue().ip().equals(peer.ip()))
          .map(Map.Entry::getKey)
          .findFirst()
          .ifPresent(peers::remove);
    }
    if (peers.size() < MAX_SERVERS) {
      peers.put(name, peer);
    }
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    noteRoutes();
    write(request.number("since"), out);
  }

  private synchronized void write(long sinceMillis, JsonOut out) {
    out.beginObject().name("interval").value(INTERVAL.toNanos()).name("samples").beginArray();
    for (Sample sample : samples) {
      if (sample.millis() > sinceMillis) {
        out.beginObject().name("time").value(sample.millis()).name("cpu").value(sample.cpu());
        for (int i = 0; i < FIELDS.size(); i++) {
          out.name(FIELDS.get(i)).value(sample.values()[i]);
        }
        out.endObject();
      }
    }
    out.endArray().name("servers").beginArray();
    peers.forEach(
        (name, peer) -> {
          out.beginObject().name("name").value(name).name("connected").value(peer.isConnected());
          out.name("last_seen").value(peer.seenMillis()).endObject();
        });
    out.endArray().endObject();
  }
}
