package io.natrium.tools.migrate.state;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.RejectedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The replicas and placement of copies. A copy that gets others than its origin has the former ones
 * in its record. That stays when the copy opens, so the way back finds them in its origin's ledger,
 * whatever updates the stream has had. Thread: any.
 *
 * @param hasLedger whether the origin has been the target of a migration
 */
public record Layout(JetStream origin, JetStream target, boolean hasLedger) {
  private static final String REPLICAS = "num_replicas";
  private static final String PLACEMENT = "placement";

  /** A record with what its copy remembers, and with what a new copy gets back. */
  public StreamRecord plan(StreamInfo stream, StreamRecord record, boolean hasCopy) {
    if (hasCopy && !record.restored().members().isEmpty()) {
      return record;
    }
    Optional<StreamRecord> former =
        hasLedger ? Ledger.opened(origin, stream.name()) : Optional.empty();
    Map<String, Object> remembered =
        former.map(it -> remembered(it, stream.config())).orElse(Map.of());
    if (remembered.isEmpty() && record.changes().members().isEmpty()) {
      return record;
    }
    Map<String, Object> home = of(stream.config());
    home.putAll(remembered);
    StreamRecord planned =
        record.home(
            new JsonObject(home),
            remembered.isEmpty() ? cluster(origin) : former.orElseThrow().homeCluster());
    if (hasCopy) {
      return planned;
    }
    return remembered.isEmpty() ? planned.restored(Map.of()) : fitting(stream, planned);
  }

  /**
   * What an earlier migration has changed, and nobody since. Fewer replicas go only to the cluster
   * that had them, since any other is not the way back.
   */
  private Map<String, Object> remembered(StreamRecord former, JsonObject config) {
    Map<String, Object> fields = new HashMap<>(former.home().members());
    Map<String, Object> present = of(config);
    fields
        .keySet()
        .removeIf(key -> !Objects.equals(present.get(key), former.changes().members().get(key)));
    if (former.home().number(REPLICAS) < config.number(REPLICAS)
        && !former.homeCluster().equals(cluster(target))) {
      fields.remove(REPLICAS);
    }
    return fields;
  }

  /** As many replicas as the target has servers for, and then the placement if it can. */
  private StreamRecord fitting(StreamInfo stream, StreamRecord record) {
    JsonObject home = record.home();
    List<Map<String, Object>> choices = new ArrayList<>();
    for (long replicas = home.number(REPLICAS); replicas > 0; replicas--) {
      choices.add(Map.of(REPLICAS, replicas, PLACEMENT, home.object(PLACEMENT).members()));
      choices.add(Map.of(REPLICAS, replicas, PLACEMENT, Map.of()));
    }
    return choices.stream()
        .distinct()
        .map(record::restored)
        .filter(choice -> fits(Configs.standby(stream, choice)))
        .findFirst()
        .orElseGet(() -> record.restored(home.members())); // the checks will say what is wrong
  }

  private boolean fits(JsonObject config) {
    Map<String, Object> question = Map.of("config", config.members(), "place", true);
    String request = "STANDBY.CHECK." + config.text("name");
    try {
      target.request(request, question);
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  /** What a copy on the way back does not get back; empty if nothing. */
  public static Optional<String> shortfall(StreamRecord record, JsonObject copy) {
    JsonObject home = record.home();
    List<String> parts = new ArrayList<>();
    if (copy.number(REPLICAS) != home.number(REPLICAS)) {
      parts.add(
          "its replicas are %d instead of the former %d, %s"
              .formatted(copy.number(REPLICAS), home.number(REPLICAS), cause(record, REPLICAS)));
    }
    if (!copy.object(PLACEMENT).equals(home.object(PLACEMENT))) {
      parts.add(
          "it lacks its former placement %s, %s"
              .formatted(Json.text(home.object(PLACEMENT).members()), cause(record, PLACEMENT)));
    }
    return Optional.of(String.join(", and ", parts))
        .filter(text -> !text.isEmpty() && !record.restored().members().isEmpty());
  }

  private static String cause(StreamRecord record, String field) {
    return record.overrides().has(field) ? "as a flag says" : "for which the target had no room";
  }

  private static Map<String, Object> of(JsonObject config) {
    return new HashMap<>(
        Map.of(REPLICAS, config.number(REPLICAS), PLACEMENT, config.object(PLACEMENT).members()));
  }

  private static String cluster(JetStream side) {
    return side.serverInfo().text("cluster");
  }
}
