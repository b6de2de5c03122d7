package io.natrium.shared.system;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What plugins have registered with {@link io.natrium.spi.monitor.Monitoring}. Thread: any. */
public interface DocumentRegistry {

  /** Adds a default document, which a registered one of the same name replaces. */
  void provide(String name, BiConsumer<MonitorRequest, JsonOut> content);

  /**
   * Sets the one listener for the names of documents that exist, come or go. It runs on the thread
   * that registers the document.
   */
  void onChange(Consumer<String> listener);

  /** The descriptions of the server, sorted by field; a live view. */
  Map<String, Consumer<JsonOut>> descriptions();

  /** The descriptions of accounts, sorted by field; a live view. */
  Map<String, BiConsumer<String, JsonOut>> accountDescriptions();

  /** The health checks, sorted by part; a live view. */
  Map<String, HealthCheck> healthChecks();
}
