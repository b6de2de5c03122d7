package io.natrium.system.monitor;

import io.natrium.shared.system.DocumentRegistry;
import io.natrium.spi.json.JsonOut;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fields that plugins add to the documents. Thread: any but a loop. */
public record Descriptions(DocumentRegistry registry) {

  private static final Logger LOG = LoggerFactory.getLogger(Descriptions.class);

  /** Begins the names of fields that belong to {@code STATSZ}. */
  static final String STATISTICS = "statsz.";

  /** Has a value while the server uses its name as that of its cluster. No document shows it. */
  static final String OWN_CLUSTER = "natrium.own_cluster";

  /** Begins the names of the queues in {@code IPQUEUESZ}. */
  public static final String QUEUES = "ipqueuesz.";

  /**
   * The descriptions of plugins as JSON by field; one that fails is left out.
   *
   * @param document {@link #STATISTICS}, {@link #QUEUES}, or empty for {@code VARZ}
   */
  public Map<String, String> descriptions(String document) {
    Map<String, String> all = new TreeMap<>();
    registry
        .descriptions()
        .forEach(
            (field, value) -> {
              if (field.substring(0, field.indexOf('.') + 1).equals(document)) {
                put(all, field.substring(document.length()), value);
              }
            });
    return all;
  }

  /** The same of an account. */
  Map<String, String> descriptionsOf(String account) {
    Map<String, String> all = new TreeMap<>();
    registry
        .accountDescriptions()
        .forEach((field, value) -> put(all, field, out -> value.accept(account, out)));
    return all;
  }

  /** One field of {@code VARZ} as JSON; empty if no plugin writes it. */
  Optional<String> description(String field) {
    JsonOut out = new JsonOut();
    registry.descriptions().getOrDefault(field, absent -> {}).accept(out);
    return out.toString().isEmpty() ? Optional.empty() : Optional.of(out.text());
  }

  private static void put(Map<String, String> all, String field, Consumer<JsonOut> value) {
    try {
      JsonOut out = new JsonOut();
      value.accept(out);
      if (!out.toString().isEmpty()) {
        all.put(field, out.text());
      }
    } catch (RuntimeException | Error fault) {
      LOG.error("The field {} could not be written", field, fault);
    }
  }
}
